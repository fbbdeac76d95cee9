# shellcheck shell=bash
# Reads, stops and starts the panel that 'nexaloak up' replaces. It runs as root, and never writes to the panel's files.
set -euo pipefail
export LC_ALL=C PATH="$PATH:/usr/sbin:/sbin"
replaced=/etc/nexaloak/panel-replaced
forward=/etc/systemd/system/nexaloak-panel

# panel MANAGER NAME FUNCTION ARGUMENT...: MANAGER is systemd or docker, and NAME the unit or the container.
panel() {
    manager="$1" name="$2"
    "${@:3}"
}

unit_property() { systemctl show --property="$1" --value "$name"; }

# Prints the panel's environment as lines of KEY=VALUE. The last one is PWD.
print_environment() {
    local pid
    if [ "$manager" = docker ]; then
        docker inspect --format '{{range .Config.Env}}{{println .}}{{end}}PWD={{.Config.WorkingDir}}' "$name"
        return
    fi
    pid="$(unit_property MainPID)"
    if [ "$pid" != 0 ]; then
        tr '\0' '\n' <"/proc/$pid/environ"
    else
        unit_property Environment | xargs -r printf '%s\n'
        unit_property EnvironmentFiles | while read -r file _; do [ ! -f "$file" ] || awk 1 "$file"; done
    fi
    echo "PWD=$(unit_property WorkingDirectory)"
}

# ask_version PREFIX: prints what the first program with that prefix says of its version, or nothing if it cannot be run.
# It runs with the panel's rights, because the panel can replace it.
ask_version() {
    local user as_panel=(docker exec "$name")
    if [ "$manager" != docker ]; then
        user="$(unit_property User)" || return 0
        as_panel=(runuser -u "${user:-root}" --)
    fi
    # shellcheck disable=SC2016 # The inner shell expands them.
    timeout 20 "${as_panel[@]}" sh -c 'set -- "$0"*; exec "$1" version' "$1" </dev/null || true
}

# copy PATH TARGET: leaves an empty file if there is none.
copy() {
    : >"$2"
    if [ "$manager" = docker ]; then
        docker cp --follow-link "$name:$1" "$2" >/dev/null 2>"$work/error" ||
            grep -qiE 'no such container:path|could not find the file' "$work/error" || { cat "$work/error" >&2; return 1; }
    elif [ -f "$1" ]; then
        cat "$1" >"$2"
    fi
}

# locate PATH: prints where this machine has a file of the panel, unless only the panel's container has it.
locate() {
    local inside outside longest="" found="$1"
    if [ "$manager" = docker ]; then
        found=""
        while IFS=$'\t' read -r inside outside; do
            if [[ -n "$inside" && "$1/" = "${inside%/}/"* && ${#inside} -gt ${#longest} ]]; then
                longest="$inside" found="${outside%/}${1#"${inside%/}"}"
            fi
        done < <(docker inspect --format '{{range .Mounts}}{{printf "%s\t%s\n" .Destination .Source}}{{end}}' "$name")
    fi
    [ ! -f "$found" ] || echo "$found"
}

# send READY PATH: prints READY, and then a line "size N" and the content, for the file and for its write-ahead log.
# A database is copied again if the panel has written to it meanwhile.
send() {
    local part deadline=$((SECONDS + 120))
    work="$(mktemp -d -p /var/tmp)"
    trap 'rm -rf "$work"' EXIT
    while :; do
        copy "$2" "$work/file"
        : >"$work/log"
        cmp -s -n 15 "$work/file" <<<"SQLite format 3" || break
        copy "$2-wal" "$work/log"
        copy "$2-journal" "$work/journal"
        copy "$2" "$work/again"
        if [ ! -s "$work/journal" ] && cmp -s "$work/file" "$work/again"; then break; fi
        ((SECONDS < deadline)) || { echo "it is written to all the time, or has an unfinished transaction." >&2; exit 1; }
        sleep 0.2
    done
    echo "$1"
    for part in file log; do
        stat -c 'size %s' "$work/$part"
        cat "$work/$part"
    done
}

# connect READY PLACE: prints READY, and "listener open" or "listener closed". It then joins its input and output to a TCP or Unix socket.
connect() {
    echo "$1"
    exec perl -MIO::Socket::IP -MIO::Socket::UNIX -MIO::Select -e '
        $| = 1;
        my $place = shift;
        my $socket = $place =~ m{^/} ? IO::Socket::UNIX->new(Peer => $place) : IO::Socket::IP->new(PeerAddr => $place, Timeout => 60);
        print "listener ", $socket ? "open\n" : "closed\n";
        exit unless $socket;
        my $both = IO::Select->new(\*STDIN, $socket);
        while (my @ready = $both->can_read(60)) {
            for my $source (@ready) {
                sysread($source, my $data, 65536) or exit;
                print { $source == $socket ? \*STDOUT : $socket } $data;
            }
        }' "$2"
}

# look_up NAME: prints its addresses.
look_up() { { getent ahosts -- "$1" || [ $? = 2 ]; } | cut -d ' ' -f 1 | sort -u; }

# forward_socket PATH PORT: passes the panel's Unix socket on to the fleet's local port. A panel that starts again replaces the socket.
forward_socket() {
    printf '[Socket]\nListenStream=%s\nSocketMode=0666\n[Install]\nWantedBy=sockets.target\n' "${1//%/%%}" >"$forward.socket"
    printf '[Service]\nExecStart=/lib/systemd/systemd-socket-proxyd --connections-max=4096 127.0.0.1:%d\nDynamicUser=yes\n' "$2" \
        >"$forward.service"
    systemctl daemon-reload
    systemctl stop "${forward##*/}".{service,socket}
    systemctl start "${forward##*/}.socket"
}

# A panel stops its engine first, and may then wait ten seconds for open web requests.
stop_panel() {
    if [ "$manager" = docker ]; then
        docker stop -t 2 "$name" >/dev/null
    elif ! timeout 2 systemctl stop "$name"; then
        systemctl kill --signal=KILL "$name" || true
        systemctl stop "$name"
    fi
}

engine_runs() { grep -qszxE '(/run/nexaloak-data-plane/files/engine)?/var/lib/nexaloak/vpn[.]json' /proc/[0-9]*/cmdline; }

print_engine() { if engine_runs; then echo "engine runs"; fi; }

# give_back NODE: stops the fleet's engine, and starts the panel.
give_back() {
    local action=start deadline=$((SECONDS + 5))
    # A panel that has started beside the engine, as after a reboot, lacks its ports.
    if engine_runs; then action=restart; fi
    timeout 10 nexaloak vpn stop "$1" --config /etc/nexaloak/nexaloak.json >/dev/null || deadline=0
    while engine_runs && ((SECONDS < deadline)); do sleep 0.1; done
    if engine_runs; then systemctl stop nexaloak nexaloak-data-plane; fi
    rm -f "$replaced"
    "${manager/systemd/systemctl}" "$action" "$name" >/dev/null
}

# The renewal of a certificate restarts even a disabled unit, so the unit also gets a condition.
keep_stopped() {
    if [ "$manager" = docker ]; then
        docker update --restart=no "$name" >/dev/null
    else
        mkdir -p "/etc/systemd/system/$name.d"
        printf '[Unit]\nConditionPathExists=!%s\n' "$replaced" >"/etc/systemd/system/$name.d/nexaloak.conf"
        systemctl -q disable "$name"
    fi
    touch "$replaced"
    sync
}

# hand_over READY NODE SOCKET PORT ENGINE_SOCKET...: gives the ports to the fleet, and prints READY. Unless it then reads "keep", the
# panel gets them back. That also holds if the operator's connection is lost. SOCKET and PORT are for forward_socket, or empty.
hand_over() {
    local verdict="" file
    node="$2"
    trap '' HUP INT PIPE
    exec 9>/run/nexaloak-up.lock
    flock 9
    trap '[ -e "$replaced" ] || give_back "$node"' EXIT
    stop_panel
    # The fleet's engine has another user, which could not replace what the panel's has left.
    for file in "${@:5}"; do
        [ ! -S "$file" ] || rm "$file"
        [ -s "$file.lock" ] || rm -f "$file.lock"
    done
    [ -z "$3" ] || forward_socket "$3" "$4"
    nexaloak vpn start "$node" --config /etc/nexaloak/nexaloak.json >/dev/null
    echo "$1"
    read -r -t 120 verdict || true
    [ "$verdict" = keep ] || return 0
    [ -z "$3" ] || systemctl -q enable "${forward##*/}.socket"
    keep_stopped
}
