# shellcheck shell=bash
# Prints what 'nexaloak up' must know about a server, as lines of "KEY VALUE". Runs as root, and changes nothing. ServerFacts reads them.
set -u
export LC_ALL=C PATH="$PATH:/usr/sbin:/sbin"

# A step of an interrupted run may still be at work.
[ ! -e /run/nexaloak-up.lock ] || flock -w 900 /run/nexaloak-up.lock true || echo "busy yes"

(
    # shellcheck source=/dev/null
    [ ! -r /etc/os-release ] || . /etc/os-release
    printf '%s\n' "os ${ID:-}" "os-like ${ID_LIKE:-}" "os-version ${VERSION_ID:-}" "os-name ${PRETTY_NAME:-$(uname -s)}"
)
[ ! -d /run/systemd/system ] || echo "systemd yes"
echo "architecture $(dpkg --print-architecture 2>/dev/null)"
for flag in ssse3 sse4_1 sse4_2 popcnt; do
    [ "$(uname -m)" != x86_64 ] || grep -qw "$flag" /proc/cpuinfo || echo "cpu-lacks $flag"
done
echo "free-mib $(df -Pm /var/lib | awk 'NR == 2 { print $4 }')"
# Containers share the boot ID, and clones the machine ID.
echo "machine $(cat /proc/sys/kernel/random/boot_id) $(readlink /proc/self/ns/net)"
dpkg-query -W -f "\${db:Status-Status} \${Version}\n" nexaloak 2>/dev/null | sed -n 's/^installed /package /p'

if command -v ip >/dev/null && command -v ss >/dev/null; then
    echo "iproute yes"
    # A look-up in the routing table, which sends nothing. The source of the default route comes first.
    ip -4 route get 192.0.2.1 2>/dev/null | sed -n 's/.* src \([0-9.]*\).*/address \1/p'
    ip -4 -o address show scope global | awk '{ sub("/.*", "", $4); print "address", $4 }'
    # Only a lasting address can be published, and only with a default route.
    device="$(ip -6 route get 2001:db8:: 2>/dev/null | sed -n 's/.* dev \([^ ]*\).*/\1/p')"
    [ -z "$device" ] || ip -6 -o address show dev "$device" scope global -temporary -deprecated -tentative |
        awk '{ sub("/.*", "", $4); print "address6", $4 }'
    ss -Hltunp | awk '{ sub(".*:", "", $5); split($0, quoted, "\""); print ($1 == "udp" ? "udp-listener" : "listener"), $5, quoted[2] }'
fi

[ ! -f /etc/nexaloak/nexaloak.json ] || echo "configuration $(base64 -w0 /etc/nexaloak/nexaloak.json)"
! systemctl -q is-active nexaloak.service 2>/dev/null || echo "active yes"
[ "$(systemctl show --property=LoadState --value nexaloak.service 2>/dev/null)" != not-found ] || echo "unit-missing yes"
for trace in /var/lib/nexaloak/{raft,standing,voters.json}; do
    [ ! -e "$trace" ] || echo "old-data $trace"
done

# While this file exists, V2Ray's sample service is that of an interrupted run.
own=none
[ ! -e /var/lib/nexaloak-up.v2ray ] || own=v2ray
for unit in x-ui s-ui marzban marzban-node hiddify-panel xray v2ray sing-box hysteria-server trojan shadowsocks-libev; do
    if [ "$unit" != "$own" ] && { systemctl -q is-active "$unit.service" || systemctl -q is-enabled "$unit.service"; } 2>/dev/null; then
        echo "service $unit.service"
    fi
done
# This also finds programs in containers, as Marzban and Outline run.
cat /proc/[0-9]*/comm 2>/dev/null | grep -E '^(x-ui|xray.*|v2ray|sing-box|hysteria|outline-ss-serv|ss-?server|trojan.*)$' |
    grep -vx "$own" | sort -u | sed 's/^/process /'

# The panels that 'up' can replace, as "panel KIND MANAGER NAME".
for unit in x-ui marzban; do
    if { systemctl -q is-active "$unit.service" || systemctl -q is-enabled "$unit.service"; } 2>/dev/null; then
        echo "panel ${unit/x-ui/3x-ui} systemd $unit.service"
    fi
done
timeout 20 docker ps --quiet 2>/dev/null | xargs -r docker inspect --format '{{.Config.Image}} {{.Name}}' |
    sed -En 's#^(.*/)?(marzban|3x-ui)([:@][^ ]*)? /(.*)#panel \2 docker \4#p'
[ ! -e /etc/nexaloak/panel-replaced ] || echo "panel-replaced yes"

if command -v ufw >/dev/null && [[ "$(ufw status)" = "Status: active"* ]]; then
    echo "ufw yes"
    ufw show added | sed -En 's/^ufw (deny|reject) (in )?([0-9]+)(\/tcp)?( .*)?$/ufw-denies \3/p'
fi
echo "end yes"
