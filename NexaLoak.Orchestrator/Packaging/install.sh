#!/bin/bash
# Installs NexaLoak @VERSION@ on this server, and creates a fleet. The options are those of 'nexaloak up'. As root:
#
#   curl -fsSL @URL@/install.sh | bash -s -- --domain vpn.example.com
trap 'echo "nexaloak: The download of this script is incomplete. Nothing was changed; run the command again." >&2; exit 1' EXIT

# Bash runs nothing in these braces until it has read all of it.
{
    trap - EXIT
    set -euo pipefail
    url='@URL@'
    declare -A checksums=([amd64]='@SHA256_amd64@' [arm64]='@SHA256_arm64@')

    fail() { echo "nexaloak: $1 Nothing was changed." >&2; exit 1; }

    # What the program needs to start. It checks the rest itself.
    supported="Use a server with Debian 12 or Ubuntu 22.04, or later."
    command -v dpkg >/dev/null || fail "This system has no dpkg. $supported"
    libc="$(getconf GNU_LIBC_VERSION)"
    dpkg --compare-versions "${libc#glibc }" ge 2.34 || fail "This system is too old: it has $libc. $supported"
    architecture="$(dpkg --print-architecture)"
    [ -n "${checksums[$architecture]:-}" ] || fail "This release has no package for $architecture. Use another server."
    for flag in ssse3 sse4_1 sse4_2 popcnt; do
        [ "$(uname -m)" != x86_64 ] || grep -qw "$flag" /proc/cpuinfo ||
            fail "This server's CPU lacks $flag. Ask the provider for the CPU type 'host' or x86-64-v2, or use another server."
    done
    [ "$(id -u)" = 0 ] || fail "The installation needs root. Run 'sudo -i' first."
    command -v curl >/dev/null || fail "curl is missing. Run 'apt install curl'."

    # Programs may not run in /tmp, but must in /var/lib.
    work="$(mktemp -d "${TMPDIR:-/var/lib}/nexaloak-install.XXXXXX")"
    trap 'rm -rf "$work"' EXIT
    package="$work/nexaloak.deb"
    source="$url/nexaloak_@VERSION@_$architecture.deb"
    echo "Downloading $source"
    curl --fail --silent --show-error --location --connect-timeout 30 --speed-time 60 --output "$package" "$source" ||
        fail "The download failed. Check the server's connection and disk space, and run the command again."
    [ "$(sha256sum <"$package")" = "${checksums[$architecture]}  -" ] ||
        fail "The package does not have the checksum of this release: it is incomplete or was altered. Run the command again."

    # The program installs the package only after its checks have passed. Its prompts need the terminal, not this script.
    dpkg-deb --extract "$package" "$work/files"
    input=/dev/null
    if (: </dev/tty) 2>/dev/null; then input=/dev/tty; fi
    "$work/files/usr/bin/nexaloak" up --package "$package" localhost "$@" <"$input"
    exit
}
