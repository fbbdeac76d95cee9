# shellcheck shell=bash
# Tests ports by connecting to them. A target is ADDRESS/PORT. Nothing of a test remains.

# listen READY ANSWER PORT...: prints READY, and sends ANSWER to each connection until standard input ends.
# Every Debian and Ubuntu system has perl-base.
listen() {
    # shellcheck disable=SC2016
    exec perl -MIO::Socket::IP -MIO::Select -e '
        my ($ready, $answer, @ports) = @ARGV;
        my $select = IO::Select->new(\*STDIN);
        for my $port (@ports) {
            my @options = (LocalPort => $port, Listen => 16, ReuseAddr => 1, GetAddrInfoFlags => 0);
            $select->add(IO::Socket::IP->new(@options, LocalHost => "::", V6Only => 0)
                // IO::Socket::IP->new(@options, LocalHost => "0.0.0.0") // die "port $port: $!\n");
        }
        $| = 1;
        $SIG{PIPE} = "IGNORE";
        print "$ready\n";
        while (my ($socket) = $select->can_read) {
            last if fileno($socket) == 0;
            my $client = $socket->accept or next;
            print $client "$answer\n";
        }
    ' -- "$@"
}

# reach ANSWER TARGET...: prints "open TARGET" or "closed TARGET", and nothing for IPv6 if this machine has no route.
# Only the answer counts, because a proxy on the way may accept every connection.
reach() {
    local target
    for target in "${@:2}"; do
        [[ "$target" != *:* ]] || ip -6 route get "${target%/*}" &>/dev/null || continue
        # shellcheck disable=SC2016
        if timeout 10 bash -c 'read -r line <"/dev/tcp/$1" && [ "$line" = "$2" ]' bash "$target" "$1" 2>/dev/null; then
            echo "open $target"
        else
            echo "closed $target"
        fi &
    done
    wait
}

# reach_from_namespace ANSWER TARGET...: the same for this machine's own address. Firewalls pass what arrives on loopback, so it connects
# from a new network namespace. Prints nothing if the system allows none, as in some containers.
reach_from_namespace() {
    export -f reach
    # shellcheck disable=SC2016
    unshare --net bash -ec '
        ip link add probe type veth peer name nexaloak-probe netns "$1"
        trap "ip link delete probe" EXIT
        printf "%s\n" "address add 192.0.2.253/30 dev nexaloak-probe" "link set nexaloak-probe up" | nsenter -t "$1" -n ip -batch -
        printf "%s\n" "address add 192.0.2.254/30 dev probe" "link set probe up" "route add default via 192.0.2.253" | ip -batch -
        reach "${@:2}"
    ' bash $$ "$@" || true
}
