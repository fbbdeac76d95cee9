#!/usr/bin/env bash
# Builds everything and runs the tests. Real programs from Debian take part in some of them: missing ones are installed where that is
# possible (as root, with apt-get), and named where it is not. A phase that exceeds its time limit counts as a failed test.
#
#   ./test.sh               the default tests; ten minutes
#   ./test.sh --quick       only those that need no processes, fleets or disks of their own
#   ./test.sh --long        the long scenarios and searches
#   ./test.sh --acceptance  the native package and the manual on Debian servers; as root. NEXALOAK_PACKAGE names a prebuilt package
#   ./test.sh --all         all of the above, as .ci/run does
#   ./test.sh --nightly     the longest scenarios and searches, with the native package; as root
#   ./test.sh --faults      the fault campaign: failed checks, bad changes, lost servers, full disks, upgrades from old releases; as root
#   ./test.sh --scenarios   every demo scenario, with the native binary; as root
#   ./test.sh --lint        .ci/lint
#   Several options run one after the other.
set -euo pipefail
[ -z "${NEXALOAK_PACKAGE:-}" ] || NEXALOAK_PACKAGE="$(realpath -m "$NEXALOAK_PACKAGE")"
cd "$(dirname "$0")"
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 MSBUILDTERMINALLOGGER=off

# Compilers and test processes end before they gain from .NET's profiling, which only slows them down.
export DOTNET_TieredPGO=0

# When no test starts or finishes for this long, the test assembly names the hung tests, kills their processes and fails.
export NEXALOAK_HANG_SECONDS="${NEXALOAK_HANG_SECONDS:-600}"

needs_programs="" needs_package="" needs_lint=""
[ $# -gt 0 ] || set -- default
for mode; do
    case "$mode" in
        --quick) ;;
        --lint) needs_lint=yes ;;
        default | --long) needs_programs=yes ;;
        --acceptance) needs_package=yes ;;
        --all | --nightly | --faults | --scenarios) needs_programs=yes needs_package=yes ;;
        *) sed -n 's/^#   //p' test.sh >&2; exit 2 ;;
    esac
done
if [ "$(printf '%s\n' "$@" | sort | uniq -d)" ]; then
    echo "An option is repeated. Name each option once." >&2
    exit 2
fi

if [ -n "${NEXALOAK_PACKAGE:-}" ] && [ ! -f "$NEXALOAK_PACKAGE" ]; then
    echo "NEXALOAK_PACKAGE: there is no file $NEXALOAK_PACKAGE. Name a Debian package, or unset the variable to build one." >&2
    exit 2
fi

. .ci/phases
. .ci/test-programs
. .ci/results

# execute_tests NAME SECONDS FILTER WORKERS
execute_tests() {
    # The test platform's own hang timeout is the fallback for a frozen test host.
    phase "running the $1 tests" "$2" "${launcher[@]}" dotnet test NexaLoak.Tests -c Release --no-build --filter "$3" \
        --results-directory "$results" \
        --blame-hang-timeout "$((NEXALOAK_HANG_SECONDS + 120))s" --blame-hang-dump-type none \
        --logger "trx;LogFileName=$1.trx" --logger "console;verbosity=minimal" \
        -- "NUnit.NumberOfTestWorkers=$4" "NUnit.TestOutputXml=$results" "NUnit.TestOutputXmlFileName=$1"
}

# run_tests NAME SECONDS FILTER WORKERS
run_tests() {
    local code=0
    execute_tests "$@" || code=$?
    add_results "$1" "$code"
}

# Installs the tools, and starts to create the image and the package in the background.
# Where containers cannot boot it prepares nothing, and the tests report themselves as skipped.
prepare_acceptance() {
    local scripts=NexaLoak.Tests/Acceptance/Scripts code=0
    if can_install; then require iproute2; fi
    phase "checking that containers can boot" 120 "$scripts/probe" || code=$?
    [ "$code" != 77 ] || { echo "skipped: the acceptance tests, for the reason above"; return; }
    [ "$code" = 0 ] || exit "$code"

    require bind9-dnsutils curl debian-archive-keyring debootstrap dnsmasq-base haproxy jq openssh-client openssl pebble socat \
        systemd-container v2ray
    command -v npm >/dev/null || require npm
    [ -n "${NEXALOAK_PACKAGE:-}" ] || require gcc libc6-dev
    package="${NEXALOAK_PACKAGE:-$results/nexaloak.deb}"
    start_job "$results/preparation.code" phase "$preparing" 2700 "$scripts/prepare" "$package"
    preparation=$!
}

wait_for_package() {
    phase_name="$preparing"
    [ -z "$preparation" ] || wait_for_job "$results/preparation.code" "$preparation"
    preparation=""
}

# The fleet's tests start hundreds of processes. With the native binary, they test what users run and need no JIT compiler.
use_native_binary() {
    wait_for_package
    [ -n "$package" ] || return 0
    [ -d "$results/package" ] || dpkg-deb --extract "$package" "$results/package"
    export NEXALOAK_PROGRAM="$results/package/usr/bin/nexaloak"
}

# run_package_tests NAME SECONDS FILTER WORKERS
run_package_tests() {
    use_native_binary
    NEXALOAK_PACKAGE="$package" run_tests "$@"
}

run_acceptance_tests() { run_package_tests "$1" 1800 "TestCategory=Acceptance&$not_nightly" $(($(nproc) + 4)); }

# The scenarios count as one test.
run_scenarios() {
    use_native_binary
    if phase "running the demo scenarios" 14400 .ci/scenarios "${NEXALOAK_PROGRAM:-$jit_program}" artifacts/scenario-logs; then
        passed=$((passed + 1))
    else
        echo "failed: the demo scenarios; their logs are in artifacts/scenario-logs" >>"$results/failed"
        failed=$((failed + 1))
    fi
}

# More workers than there are processors: many tests wait for a fleet more than they compute.
# run_regular_tests NAME FILTER
run_regular_tests() { run_tests "$1" 3600 "$2" $(($(nproc) + 2)); }

# any_of NAME..., none_of NAME...: filters for namespaces and fixtures.
any_of() { printf '|FullyQualifiedName~NexaLoak.Tests.%s.' "$@" | cut -c 2-; }
none_of() { printf '&FullyQualifiedName!~NexaLoak.Tests.%s.' "$@" | cut -c 2-; }

# execute_serially NAME FILTER
execute_serially() { execute_tests "$1" 3600 "$2" 1; }

# execute_at_low_priority NAME FILTER
# Linux shares the CPU between sessions before it looks at a process's nice value, and each phase is a session.
execute_at_low_priority() {
    local launcher=(sh -c '[ ! -w /proc/self/autogroup ] || echo 5 >/proc/self/autogroup; exec nice "$@"' sh)
    DOTNET_TieredPGO=1 NEXALOAK_HANG_SECONDS=$((3 * NEXALOAK_HANG_SECONDS)) execute_tests "$1" 3600 "$2" "$(nproc)"
}

# run_beside EXECUTOR NAME FILTER COMMAND...: runs tests while the command runs.
run_beside() {
    local code=0 job
    start_job "$results/$2.code" "$1" "$2" "$3"
    job=$!
    "${@:4}"
    wait_for_job "$results/$2.code" "$job" || code=$?
    add_results "$2" "$code"
}

# The library's tests run while the native binary is compiled. The demo's cannot run in parallel, and mostly wait.
run_all_tests() {
    local fleet=(Orchestrator Released Documentation) demos=(Orchestrator.{Demo.Demo,Dashboard.Dashboard,Dashboard.DailyTask}Tests)
    run_regular_tests library "$in_ci&$(none_of "${fleet[@]}" Simulation)"

    use_native_binary
    run_beside execute_serially demo "$in_ci&($(any_of "${demos[@]}"))" \
        run_tests fleet 3600 "$in_ci&($(any_of "${fleet[@]}"))&$(none_of "${demos[@]}")" $(($(nproc) + 4))

    # Simulations run in virtual time, so they can use the CPU that the acceptance tests leave idle.
    run_beside execute_at_low_priority simulation "$in_ci&$(any_of Simulation)" run_acceptance_tests all-acceptance
}

finish() {
    stop_phase
    jobs -pr | xargs -r kill || true
    wait
    [ -z "$timeline" ] || echo "seconds from the start to the end of each group of tests: $timeline"
    keep_durations artifacts/test-durations.tsv
    report_skips "${NEXALOAK_ALLOWED_SKIPS:-}"
    cat "$results/failed"
    rm -rf "$results"
    if [ -z "$completed" ]; then
        echo "the run was aborted while $phase_name" >&2
        failed=$((failed + 1))
    fi
    echo "$passed passed, $failed failed$([ "$skipped" = 0 ] || echo ", $skipped skipped")"
    exit $((failed > 0))
}

not_nightly="TestCategory!=Nightly&TestCategory!=Faults"
in_ci="$not_nightly&TestCategory!=Acceptance"
jit_program=NexaLoak.Orchestrator/bin/Release/net10.0/nexaloak
completed="" launcher=()
preparing="preparing the Debian image and the native package" preparation="" package=""
trap finish EXIT

[ -z "$needs_programs" ] || install_test_programs
# Most of the native build uses one core, so it runs beside the other build and the library's tests.
[ -z "$needs_package" ] || prepare_acceptance
[ -z "$needs_lint" ] || { phase "linting" 3600 .ci/lint; passed=$((passed + 1)); }
phase "restoring and building" 1800 flock -o . dotnet build NexaLoak.Tests -c Release -v quiet

for mode; do
    case "$mode" in
        default) run_tests regular 3600 "$in_ci&TestCategory!=Long" $(($(nproc) + 4)) ;;
        --quick) run_regular_tests quick "$in_ci&TestCategory!=Long&TestCategory!=Slow" ;;
        --long) run_regular_tests long "$in_ci&TestCategory=Long" ;;
        --acceptance) run_acceptance_tests acceptance ;;
        --all) run_all_tests ;;
        --nightly) run_package_tests nightly 3600 TestCategory=Nightly $(($(nproc) + 2)) ;;
        --faults) run_package_tests faults 14400 TestCategory=Faults $(($(nproc) + 2)) ;;
        --scenarios) run_scenarios ;;
    esac
done
completed=yes
