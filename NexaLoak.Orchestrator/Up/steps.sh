# shellcheck shell=bash
# The changes that 'nexaloak up' makes on a server. They run as root, after the functions of the provisioning script 'set-up'.
# Each may be repeated.
export PATH="$PATH:/usr/sbin:/sbin" NEEDRESTART_SUSPEND=1
uploads=/var/cache/nexaloak-up
configuration=/etc/nexaloak/nexaloak.json

# exclusively COMMAND...
# Input and output are buffered, so the command runs to its end if the connection is lost. The next run waits for it.
exclusively() {
    local input output code
    input="$(cat)"
    exec 9>/run/nexaloak-up.lock
    flock -w 900 9 || fail "another 'nexaloak up' has been at work here for 15 minutes."
    set +e
    output="$(
        set -e
        "$@" 2>&1 9>&- < <(printf '%s\n' "$input")
    )"
    code=$?
    set -e
    printf '%s\n' "$output"
    return "$code"
}

# receive NAME SHA256: stores the standard input, if all of it arrives.
receive() {
    install -d -m 0700 "$uploads"
    part="$(mktemp -p "$uploads")"
    trap 'rm -f "$part"' EXIT
    cat >"$part"
    [ "$(sha256sum <"$part")" = "$2  -" ] || fail "the upload is incomplete."
    mv -f "$part" "$uploads/$1"
}

install_nexaloak() {
    local version previous
    version="$(dpkg-deb --field "$uploads/nexaloak.deb" Version)"
    # After 'apt remove', apt allows a downgrade, although an older node may not read the data that remains.
    if [ -e "$configuration" ] && previous="$(dpkg-query -W -f "\${Version}" nexaloak 2>/dev/null)"; then
        dpkg --compare-versions "$version" ge "$previous" ||
            fail "version $version is older than $previous, which this server ran. Name the fleet's package with --package."
    fi
    wait_for_first_boot
    install_packages --no-remove "$uploads/nexaloak.deb" libsqlite3-0
    rm -rf "$uploads"
}

# prepare PORT...
prepare() {
    wait_for_first_boot
    tune_network
    if ufw_is_active; then allow_in_ufw "${@/%//tcp}"; fi
}

install_v2ray() {
    local pending=/var/lib/nexaloak-up.v2ray
    [ -e "$pending" ] || ! command -v v2ray >/dev/null || return 0
    touch "$pending"
    install_packages --no-remove v2ray
    disable_sample_v2ray
    rm "$pending"
}

install_sqlite() {
    [[ "$(ldconfig -p)" = *libsqlite3.so.0* ]] || install_packages --no-remove libsqlite3-0
}

install_engine() {
    trap 'rm -rf "$uploads"' EXIT
    nexaloak vpn engine install "$uploads/engine" --config "$configuration"
}

# found: reads the first node's files as lines of "PATH BASE64", and a last line "end". It unpacks those named *.gz.
found() {
    local name content
    files="$(mktemp -d -p /dev/shm)"
    trap 'rm -rf "$files"' EXIT
    while read -r name content && [ "$name" != end ]; do
        mkdir -p "$(dirname "$files/$name")"
        base64 -d <<<"$content" >"$files/$name"
    done
    [ "$name" = end ] || fail "the upload is incomplete."
    find "$files" -name '*.gz' -exec gunzip {} +
    nexaloak install "$files"
}

# join_fleet OPTION...: reads the token.
join_fleet() {
    # The fleet refuses the key of an earlier attempt once it has removed that member.
    [ -e "$configuration" ] || rm -f /etc/nexaloak/node.key
    nexaloak join - "$@"
}

# replace_token: reads the Cloudflare token.
# Ubuntu's 'install' cannot copy from a pipe onto an existing file.
replace_token() {
    part="$(mktemp -p /run)"
    trap 'rm -f "$part"' EXIT
    cat >"$part"
    install -o nexaloak -g nexaloak -m 0600 "$part" /etc/nexaloak/cloudflare.token
}

# Finishes 'nexaloak node install' or 'nexaloak node join' after it has written the configuration.
start_node() {
    local user
    user="$(systemctl show --property=User --value nexaloak.service)"
    chown -hR "${user:-root}:" /etc/nexaloak/. /var/lib/nexaloak/.
    systemctl -q enable nexaloak.service
    systemctl restart nexaloak.service 2>/dev/null ||
        fail "the node does not start: $(journalctl --unit=nexaloak --lines=20 --output=cat | sed -n 's/^nexaloak: //p' | tail -n 1)"
}
