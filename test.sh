#!/usr/bin/env bash
# Builds everything and runs the tests. Real programs from Debian take part in some of them: missing ones are installed where that is possible
# (as root, with apt-get), and named where it is not. Every phase has a time limit, and one that does not finish counts as a failed test.
#
#   ./test.sh               all but long scenarios and acceptance tests; ten minutes
#   ./test.sh --quick       only what needs no processes, fleets or disks of its own; two minutes
#   ./test.sh --long        only the scenarios of half a minute and more
#   ./test.sh --acceptance  only the native package and the manual on Debian servers; as root. NEXALOAK_PACKAGE names a prebuilt package
#   ./test.sh --all         all of the above
#   ./test.sh --faults      a separate campaign: failed checks, bad changes, restarts, lost servers, full disks, upgrades from old releases
set -euo pipefail
[ -z "${NEXALOAK_PACKAGE:-}" ] || NEXALOAK_PACKAGE="$(realpath -m "$NEXALOAK_PACKAGE")"
cd "$(dirname "$0")"
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 MSBUILDTERMINALLOGGER=off

# Compilers and test processes end before they gain from .NET's profiling, which only slows them down.
export DOTNET_TieredPGO=0

# When no test starts or finishes for this long, the test assembly names the hung tests, kills their processes and fails.
export NEXALOAK_HANG_SECONDS="${NEXALOAK_HANG_SECONDS:-600}"

mode="$*"
filter="TestCategory!=Acceptance&TestCategory!=Faults"
long="scenarios and searches of half a minute and more: ./test.sh --long; the package on Debian servers: ./test.sh --acceptance"
case "$mode" in
    "") filter+="&TestCategory!=Long" left="$long" ;;
    --quick) filter+="&TestCategory!=Long&TestCategory!=Slow" left="tests with processes, fleets, disks or builds: ./test.sh; $long" ;;
    --long) filter+="&TestCategory=Long" left="all others: ./test.sh --all" ;;
    --acceptance) left="all others: ./test.sh --all" ;;
    --all) left="the fault campaign: ./test.sh --faults" ;;
    --faults) left="all others: ./test.sh --all" ;;
    *) sed -n 's/^#   //p' test.sh >&2; exit 2 ;;
esac

. .ci/phases

has_v2ray() { command -v v2ray; }
has_dig() { command -v dig; }
has_cc() { command -v cc; }
has_libc() { echo "#include <stdio.h>" | cc -E - ; }
has_strace() { command -v strace; }
has_xfs() { command -v mkfs.xfs; }
has_browser() { command -v chromium; }
has_sshd() { command -v sshd || [ -x /usr/sbin/sshd ]; }
has_pebble() { command -v pebble; }
has_prometheus() { command -v prometheus; }
has_amtool() { command -v amtool; }
has_nft() { command -v nft || [ -x /usr/sbin/nft ]; }
has_haproxy() { command -v haproxy || [ -x /usr/sbin/haproxy ]; }
has_wg() { command -v wg; }
has_ufw() { [ -x /usr/sbin/ufw ]; }
has_wireguard_go() { command -v wireguard-go; }
has_hcloud() { command -v hcloud; }
has_grpcio() { /usr/bin/python3 -c 'import grpc'; }

# install PACKAGE CHECK WHAT_FOR
install() {
    "$2" >/dev/null 2>&1 && return
    apt_install "$1" || echo "skipped: $3 (package $1 is missing and can't be installed here)"
}

install_axe() {
    [ ! .ci/linters/node_modules/.package-lock.json -nt .ci/linters/package-lock.json ] || return 0
    { command -v npm >/dev/null || apt_install npm; } &&
        phase "installing axe-core" 600 env -C .ci/linters npm ci --ignore-scripts --no-audit --no-fund --loglevel=error ||
        echo "skipped: the dashboard's daily tasks (axe-core can't be installed from npm here)"
}

install_test_programs() {
    install v2ray has_v2ray "a real V2Ray behind the demo's VPN ports; plain listeners stand in"
    install bind9-dnsutils has_dig "asking the emulator's name server with dig"
    install gcc has_cc "disks and clocks that go wrong under the nodes of a run"
    install libc6-dev has_libc "disks and clocks that go wrong under the nodes of a run"
    install strace has_strace "disk errors under a real node"
    install xfsprogs has_xfs "power cuts on XFS; those on ext4 are done"
    install chromium has_browser "the dashboard in a real browser"
    install_axe
    install openssh-server has_sshd "setting new servers up through a real sshd"
    install pebble has_pebble "getting certificates from a real authority's test server"
    install prometheus has_prometheus "a real Prometheus that reads the fleet's figures"
    install prometheus-alertmanager has_amtool "checking the configuration for alerts"
    install haproxy has_haproxy "a real HAProxy as the front door"
    install nftables has_nft "machines with networks of their own, and a censor between them"
    install ufw has_ufw "the rules that a node keeps in a real ufw"
    install wireguard-tools has_wg "a mesh of real links"
    install wireguard-go has_wireguard_go "a mesh of real links, where the kernel has none"
    install hcloud-cli has_hcloud "Hetzner's CLI against the Hetzner emulator"
    install python3-grpcio has_grpcio "talking to another implementation of gRPC"
}

# count FILE ATTRIBUTE: one of the counters in a results file; 0 without the file.
count() { { grep -so "<Counters [^>]*" "$1" || true; } | sed "s/.* $2=\"\([0-9]*\)\".*/\1/" | awk '{ sum += $1 } END { print sum + 0 }'; }

# execute_tests NAME SECONDS FILTER WORKERS
execute_tests() {
    # The test platform's own hang timeout is the fallback for a frozen test host.
    phase "running the $1 tests" "$2" "${launcher[@]}" dotnet test NexaLoak.Tests -c Release --no-build --filter "$3" \
        --results-directory "$results" \
        --blame-hang-timeout "$((NEXALOAK_HANG_SECONDS + 120))s" --blame-hang-dump-type none \
        --logger "trx;LogFileName=$1.trx" --logger "console;verbosity=minimal" -- "NUnit.NumberOfTestWorkers=$4"
}

decode_xml() { sed 's/&lt;/</g; s/&gt;/>/g; s/&quot;/"/g; s/&amp;/\&/g'; }

# describe_failures FILE: each failed test of a results file, with both ends of its message and the lines that it failed at.
describe_failures() {
    awk '
        /<UnitTestResult / { failed = /outcome="Failed"/; message = lines = frames = 0 }
        /<UnitTestResult / && failed { sub(/.* testName="/, ""); sub(/".*/, ""); print "failed: " $0 }
        failed && sub(/.*<Message>/, "") { message = 1 }
        message {
            message = !sub(/<\/Message>.*/, ""); text[++lines] = "    " substr($0, 1, 300)
            if (!message) for (i = 1; i <= lines; i++) if (i <= 10 || i > lines - 10) print text[i]; else if (i == 11) print "    ..."
        }
        failed && /\.cs:line / && ++frames <= 2 { sub(/<\/StackTrace>.*/, ""); sub(/.*\//, ""); print "    at " $0 }
    ' "$1" | decode_xml
}

# describe_abort FILE: the start of each error that belongs to no test, such as a crash or a failed one-time teardown.
describe_abort() {
    awk '
        /<RunInfo / { error = /outcome="Error"/; lines = 0 }
        error && sub(/.*<Text>/, "") { message = 1 }
        message { message = !sub(/<\/Text>.*/, ""); if (++lines <= 12 && ++shown <= 60) print "    " substr($0, 1, 300) }
    ' "$1" | decode_xml
}

# add_results NAME EXIT_CODE
add_results() {
    local file="$results/$1.trx" code="$2" total good bad
    total="$(count "$file" total)"
    good="$(count "$file" passed)"
    bad=$(($(count "$file" failed) + $(count "$file" error) + $(count "$file" timeout) + $(count "$file" aborted)))
    timeline+="${timeline:+, }$1 $SECONDS ($good passed)"
    passed=$((passed + good)) failed=$((failed + bad)) skipped=$((skipped + total - good - bad))
    [ ! -f "$file" ] || describe_failures "$file" >>"$results/failed"
    if [ "$bad" = 0 ] && { [ "$code" != 0 ] || [ "$total" = 0 ]; }; then
        echo "failed: the $1 tests were aborted with exit code $code after $good passed" >>"$results/failed"
        [ ! -f "$file" ] || describe_abort "$file" >>"$results/failed"
        failed=$((failed + 1))
    fi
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

# run_acceptance_tests [FILTER WORKERS]
run_acceptance_tests() {
    wait_for_package
    NEXALOAK_PACKAGE="$package" run_tests acceptance 1800 "${1:-TestCategory=Acceptance&TestCategory!=Faults}" "${2:-$(($(nproc) + 4))}"
}

# More workers than there are processors: many tests wait for a fleet more than they compute.
# run_regular_tests NAME FILTER
run_regular_tests() { run_tests "$1" 3600 "$2" $(($(nproc) + 2)); }

# any_of NAME..., none_of NAME...: filters for namespaces and fixtures.
any_of() { printf '|FullyQualifiedName~NexaLoak.Tests.%s.' "$@" | cut -c 2-; }
none_of() { printf '&FullyQualifiedName!~NexaLoak.Tests.%s.' "$@" | cut -c 2-; }

# execute_serially NAME FILTER
# A single upgrade test takes over seven minutes beside the other phases, and no other test finishes meanwhile.
execute_serially() { NEXALOAK_HANG_SECONDS=$((3 * NEXALOAK_HANG_SECONDS)) execute_tests "$1" 3600 "$2" 1; }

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

# The upgrade and demo scenarios cannot run in parallel and mostly wait, so each group shares the CPU with another phase.
run_all_tests() {
    local fleet=(Orchestrator Released Documentation) upgrades=(Released.MixedFleetTests)
    local demos=(Orchestrator.{Demo.Demo,Dashboard.Dashboard,Dashboard.DailyTask}Tests) program=""
    run_beside execute_serially upgrade "$filter&$(any_of "${upgrades[@]}")" \
        run_regular_tests library "$filter&$(none_of "${fleet[@]}" Simulation)"

    # The fleet's tests start hundreds of processes. With the native binary, they test what users run and need no JIT compiler.
    wait_for_package
    if [ -n "$package" ]; then
        dpkg-deb --extract "$package" "$results/package"
        program="$results/package/usr/bin/nexaloak"
    fi
    NEXALOAK_PROGRAM="$program" run_beside execute_serially demo "$(any_of "${demos[@]}")" \
        run_regular_tests fleet "$filter&($(any_of "${fleet[@]}"))&$(none_of "${upgrades[@]}" "${demos[@]}")"

    # Simulations run in virtual time, so they can use the CPU that the acceptance tests leave idle.
    run_beside execute_at_low_priority simulation "$filter&$(any_of Simulation)" run_acceptance_tests
}

finish() {
    stop_phase
    jobs -pr | xargs -r kill || true
    wait
    [ -z "$timeline" ] || echo "seconds from the start to the end of each group of tests: $timeline"
    [ ! -f "$results/failed" ] || cat "$results/failed"
    rm -rf "$results"
    if [ -z "$completed" ]; then
        echo "the run was aborted while $phase_name" >&2
        failed=$((failed + 1))
    fi
    [ -z "$left" ] || echo "left out: $left"
    echo "$passed passed, $failed failed$([ "$skipped" = 0 ] || echo ", $skipped skipped")"
    exit $((failed > 0))
}

if [ -n "${NEXALOAK_PACKAGE:-}" ] && [ ! -f "$NEXALOAK_PACKAGE" ]; then
    echo "NEXALOAK_PACKAGE: there is no file $NEXALOAK_PACKAGE. Name a Debian package, or unset the variable to build one." >&2
    exit 2
fi

passed=0 failed=0 skipped=0 completed="" timeline="" launcher=()
preparing="preparing the Debian image and the native package" preparation="" package=""
results="$(mktemp -d)"
trap finish EXIT

[ "$mode" = --quick ] || [ "$mode" = --acceptance ] || [ "$mode" = --faults ] || install_test_programs
# Most of the native build uses one core, so it runs beside the other build and the library's tests.
case "$mode" in --all | --acceptance | --faults) prepare_acceptance ;; esac
phase "restoring and building" 1800 flock -o . dotnet build NexaLoak.sln -c Release -v quiet

case "$mode" in
    --acceptance) run_acceptance_tests ;;
    --faults) run_acceptance_tests TestCategory=Faults "$(nproc)" ;;
    --all) run_all_tests ;;
    *) run_regular_tests regular "$filter" ;;
esac
completed=yes
