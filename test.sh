#!/usr/bin/env bash
# Builds and runs the tests. As root, it first installs the Debian packages that they use, without starting or enabling any service.
# A test whose program is missing is skipped, and the summary names the program.
#
#   ./test.sh               the default tests; at most six minutes on two cores
#   ./test.sh --quick       only those that need no processes, fleets or disks of their own
#   ./test.sh --long        the long scenarios and searches
#   ./test.sh --acceptance  the native package and the manual on Debian servers; as root. NEXALOAK_PACKAGE names a prebuilt package
#   ./test.sh --all         all of the above with every seed, as .ci/run does
#   ./test.sh --group=NAME  one part of --all: library, simulation, orchestrator or fleets
#   ./test.sh --nightly     the longest scenarios and searches, with the native package; as root
#   ./test.sh --arm64       one part of --nightly: the arm64 package under qemu. NEXALOAK_ARM64_PACKAGE names a prebuilt package
#   ./test.sh --faults      the fault campaign: failed checks, bad changes, lost servers, full disks, upgrades from old releases; as root
#   ./test.sh --scenarios   every demo scenario, with the native binary; as root
#   ./test.sh --lint        .ci/lint
#   Several options run one after the other.
set -euo pipefail
for variable in NEXALOAK_PACKAGE NEXALOAK_ARM64_PACKAGE; do
    [ -n "${!variable:-}" ] || continue
    export "$variable=$(realpath -m "${!variable}")"
    if [ ! -f "${!variable}" ]; then
        echo "$variable: there is no file ${!variable}. Name a Debian package, or unset the variable to build one." >&2
        exit 2
    fi
done
cd "$(dirname "$0")"

usage() { sed -n 's/^#   //p' test.sh; }

[ $# -gt 0 ] || set -- default
for mode; do
    case "$mode" in
        default | --quick | --long | --acceptance | --all | --nightly | --arm64 | --faults | --scenarios | --lint) ;;
        --group=library | --group=simulation | --group=orchestrator | --group=fleets) ;;
        -h | --help) usage; exit ;;
        *) { echo "'$mode' is not an option. Use one of these:"; usage; } >&2; exit 2 ;;
    esac
done
if [ "$(printf '%s\n' "$@" | sort | uniq -d)" ]; then
    echo "An option is repeated. Name each option once." >&2
    exit 2
fi

. .ci/scheduler
run_modes "$@"
