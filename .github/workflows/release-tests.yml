name: Release tests

on:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  stages:
    runs-on: ubuntu-latest
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v5
      - id: list
        run: echo "names=$(.ci/release --list | jq --raw-input . | jq --compact-output --slurp .)" >>"$GITHUB_OUTPUT"

  release:
    name: ${{ matrix.stage }}
    needs: stages
    strategy:
      fail-fast: false
      matrix:
        stage: ${{ fromJSON(needs.stages.outputs.names) }}
    uses: ./.github/workflows/tests.yml
    with:
      script: .ci/release
      stage: ${{ matrix.stage }}

  compare-builds:
    uses: ./.github/workflows/tests.yml
    with:
      script: .ci/compare-builds

  # The stages test Consul only up to 1.14. This job has never run, so its failure does not hold up a release.
  current-consul:
    runs-on: ubuntu-latest
    continue-on-error: true
    timeout-minutes: 60
    env:
      TENURE_CONSUL_IMAGE: hashicorp/consul:latest
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: ./.github/actions/maven
      - run: mvn -B -ntp -pl backend-consul -am test -Dtest=ConsulContractTest -Dsurefire.failIfNoSpecifiedTests=false
      # Without a container engine, the tests would fall back to another server.
      - run: grep -F "image $TENURE_CONSUL_IMAGE" backend-consul/target/stores-tested.txt
