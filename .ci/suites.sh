# shellcheck shell=bash disable=SC2154
# Builds all modules once, and then tests them independently. In a single build, Maven would start a module only after the tests of
# all its dependencies had ended. A suite is one execution of Surefire, and is named ARTIFACT@EXECUTION. This file needs common.sh.

readonly suite_logs=target/suites
# The tests often wait for servers and timeouts, so each core can serve several suites.
readonly suites_at_once=${TENURE_SUITES_AT_ONCE:-$(($(nproc) * 5 / 2))}
# This list only sets the order. The suites of all other artifacts follow.
readonly longest_first=(
  tenure-backend-mongodb tenure-backend-jdbc tenure-backend-postgresql tenure-backend-etcd tenure-backend-kubernetes
  tenure-spring-boot tenure-backend-consul tenure-backend-zookeeper tenure-cli tenure-backend-redis tenure-drills
  tenure-in-memory-tests tenure-manual tenure-fencing tenure-spring-bank tenure-core tenure-spring-reports tenure-testkit
  tenure-proofs tenure-kubernetes tenure-shedlock tenure-examples
)

# These options save a new JVM most of its page faults and full collections.
readonly jvm_memory="-XX:+UseTransparentHugePages -XX:MetaspaceSize=512m"

# Maven spends much of its time on loading its plugins. The tests run in other JVMs, which verify their classes as usual.
export MAVEN_OPTS="-XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote $jvm_memory ${MAVEN_OPTS:-}"

# Prints Maven's own class path, followed by the linters. Without them there, each compilation would load and warm them up again.
maven_with_linters() {
  local jars=$suite_logs/linters.classpath home
  mvn -B -ntp -q -N -Plinters-class-path dependency:build-classpath -DincludeScope=runtime -Dmdep.outputFile="$jars" >&2 || return
  home=$(mvn -B -v | sed -n 's/^Maven home: //p')
  printf '%s:' "$home"/boot/*.jar
  cat "$jars"
}

# The suites find the other modules in the local Maven repository, so this function installs them there.
build_suites() {
  local class_path format status=0
  mkdir -p "$suite_logs"
  class_path=$(maven_with_linters) || return
  # The format is checked beside the build, which uses only one processor until the core is compiled.
  mvn -B -ntp -q -Pfull spotless:check &
  format=$!
  # Only this variable overrides the class path that the script mvn sets. Without env.class.path, the compiler would also use it for
  # the modules that have only a module path.
  _JAVA_OPTIONS="'-Djava.class.path=$class_path' -Denv.class.path=$suite_logs" MAVEN_OPTS="-Xms1g -XX:ReservedCodeCacheSize=256m $MAVEN_OPTS" \
    "${test_command[@]}" install:install -Pfull -DskipTests -Dmaven.install.skip=false -Dspotless.check.skip |
    tee "$suite_logs/build.log" || status=$?
  wait "$format" || status=$?
  return "$status"
}

# Prints the suites that the build has skipped, so that a new module or execution cannot be forgotten.
list_suites() {
  local all artifact
  all=$(sed -n 's/.*--- .*surefire.*:test (\(.*\)) @ \(.*\) ---.*/\2@\1/p' "$suite_logs/build.log")
  {
    for artifact in "${longest_first[@]}"; do
      grep "^$artifact@" <<<"$all" || die "the build has no tests of $artifact."
    done
    echo "$all"
  } | awk '!seen[$0]++'
}

# run_suite SUITE BUILD_START: runs in a subshell of its own. Two suites of one module may run at once.
run_suite() {
  local suite=$1 execution=${1#*@} start=$SECONDS result=FAILED
  # The servers that are written in Go would collect their small heaps all the time, and their idle threads would spin.
  export GOGC=400 GOMAXPROCS=1
  # This Maven only starts the tests, so compiling most of its code would not pay off.
  MAVEN_OPTS+=" -XX:CompileThresholdScaling=4"
  if mvn -B -ntp -Pfull -pl ":${suite%@*}" "surefire:test@$execution" -Dtenure.build.start="$2" -Dsurefire.memory="$jvm_memory" \
    -Dsurefire.reportNameSuffix="$execution" -DtempDir="surefire-$execution" >"$suite_logs/$suite.log" 2>&1; then
    result=passed
    touch "$suite_logs/$suite.passed"
  fi
  read_processor_time
  time_row $((SECONDS - start)) "$processor_seconds" "$suite $result"
}

# Runs all suites, also after a failure, and then prints the logs of those that have not passed.
run_suites() {
  local suites suite build_start status=0
  suites=$(list_suites) || return
  build_start=$(date -u +%FT%TZ)
  local -x TENURE_INITDB_TEMPLATES=$PWD/target/initdb
  mkdir -p "$TENURE_INITDB_TEMPLATES"
  for suite in $suites; do
    while (($(jobs -pr | wc -l) >= suites_at_once)); do
      wait -n || true
    done
    run_suite "$suite" "$build_start" &
  done
  wait
  for suite in $suites; do
    if [[ ! -e $suite_logs/$suite.passed ]]; then
      cat "$suite_logs/$suite.log"
      status=1
    fi
  done
  return "$status"
}
