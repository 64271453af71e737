# Runs one of the scripts in .ci. The other two workflows decide which script runs, and when.
name: Tests

on:
  workflow_call:
    inputs:
      script:
        type: string
        required: true

permissions:
  contents: read

jobs:
  tests:
    runs-on: ubuntu-latest
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v5
      # The last JDK of the list becomes the default.
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: |
            25
            17
          cache: maven
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      # Building the test servers takes about 15 minutes.
      - uses: actions/cache@v4
        with:
          path: /home/runner/.cache/tenure
          key: servers-${{ hashFiles('testkit/contract/src/main/resources/**', 'verification/proofs/spec/**') }}
          restore-keys: servers-
      - run: TENURE_JDK25="$JAVA_HOME_25_X64" "$SCRIPT"
        env:
          SCRIPT: ${{ inputs.script }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports
          path: |
            **/target/surefire-reports/
            **/target/servers/**/*.log
