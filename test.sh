#!/usr/bin/env bash
# Builds everything and runs the tests. Real programs from Debian take part in some of them: missing ones are installed where that is possible
# (as root, with apt-get), and named where it is not.
#
#   ./test.sh            all but scenarios of half a minute and more; ten minutes
#   ./test.sh --quick    only what needs no processes, fleets or disks of its own; two minutes
#   ./test.sh --long     only the scenarios that the first leaves out
#   ./test.sh --all      everything
set -euo pipefail
cd "$(dirname "$0")"
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1

long="scenarios and searches of half a minute and more: ./test.sh --long"
case "${1:-}" in
    "") filter=(--filter "TestCategory!=Long") left="$long" ;;
    --quick) filter=(--filter "TestCategory!=Long&TestCategory!=Slow") left="tests with processes, fleets, disks or builds: ./test.sh; and $long" ;;
    --long) filter=(--filter "TestCategory=Long") left="all others: ./test.sh" ;;
    --all) filter=() left="" ;;
    *) sed -n '5,8s/^#  *//p' "$0" >&2; exit 2 ;;
esac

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
has_wireguard_go() { command -v wireguard-go; }
has_grpcio() { /usr/bin/python3 -c 'import grpc'; }

# install PACKAGE CHECK WHAT_FOR
install() {
    "$2" >/dev/null 2>&1 && return
    if [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null; then
        echo "installing $1"
        if [ -z "${updated:-}" ]; then
            apt-get -o DPkg::Lock::Timeout=300 -qq update || true
            updated=1
        fi
        DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=300 -qq install -y --no-install-recommends "$1" >/dev/null || true
    fi
    "$2" >/dev/null 2>&1 || echo "skipped: $3 (package $1 is missing and can't be installed here)"
}

if [ "${1:-}" != --quick ]; then
    install v2ray has_v2ray "a real V2Ray behind the demo's VPN ports; plain listeners stand in"
    install bind9-dnsutils has_dig "asking the emulator's name server with dig"
    install gcc has_cc "disks and clocks that go wrong under the nodes of a run"
    install libc6-dev has_libc "disks and clocks that go wrong under the nodes of a run"
    install strace has_strace "disk errors under a real node"
    install xfsprogs has_xfs "power cuts on XFS; those on ext4 are done"
    install chromium has_browser "the dashboard in a real browser"
    install openssh-server has_sshd "setting new servers up through a real sshd"
    install pebble has_pebble "getting certificates from a real authority's test server"
    install prometheus has_prometheus "a real Prometheus that reads the fleet's figures"
    install prometheus-alertmanager has_amtool "checking the configuration for alerts"
    install haproxy has_haproxy "a real HAProxy as the front door"
    install nftables has_nft "machines with networks of their own, and a censor between them"
    install wireguard-tools has_wg "a mesh of real links"
    install wireguard-go has_wireguard_go "a mesh of real links, where the kernel has none"
    install python3-grpcio has_grpcio "talking to another implementation of gRPC"
fi

results="$(mktemp -d)"
trap 'rm -rf "$results"' EXIT

dotnet restore NexaLoak.sln -v quiet
# The compiler ends before it gains from .NET's profiling, which only slows it down.
DOTNET_TieredPGO=0 dotnet build NexaLoak.sln -c Release --no-restore -v quiet
code=0
# More workers than there are processors: many tests wait for a fleet more than they compute.
dotnet test NexaLoak.Tests -c Release --no-build "${filter[@]}" --results-directory "$results" --logger "trx" --logger "console;verbosity=minimal" -- NUnit.NumberOfTestWorkers=$(($(nproc) + 2)) || code=$?

# Adds up one attribute of the counters that each results file has.
count() { { grep -ho "<Counters [^>]*" "$results"/*.trx || true; } | { grep -o " $1=\"[0-9]*\"" || true; } | grep -o '[0-9]*' | awk '{ sum += $1 } END { print sum + 0 }'; }
total="$(count total)"
passed="$(count passed)"
failed="$(($(count failed) + $(count error) + $(count timeout) + $(count aborted)))"
skipped="$((total - passed - failed))"
if [ "$total" = 0 ]; then
    echo "no test was run" >&2
    code=1
fi

[ -z "$left" ] || echo "left out: $left"
[ "$failed" = 0 ] || [ "$code" != 0 ] || code=1
echo "$passed passed, $failed failed$([ "$skipped" -gt 0 ] && echo ", $skipped skipped" || true)"
exit "$code"
