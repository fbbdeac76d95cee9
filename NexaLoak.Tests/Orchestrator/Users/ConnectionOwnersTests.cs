using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Server;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>Which socket belongs to which user, by the access log.</summary>
[Parallelizable]
public sealed class ConnectionOwnersTests
{
    private const string Anna = "nexaloak-user-1-0a1b2c3d";
    private const string Bert = "nexaloak-user-2-0a1b2c3d";

    private const string Config = """
        { "inbounds": [
          { "tag": "ws", "port": 443, "streamSettings": { "network": "ws" } },
          { "tag": "raw", "port": 444 },
          { "tag": "proxied", "port": 445, "streamSettings": { "sockopt": { "acceptProxyProtocol": true } } }
        ] }
        """;

    [TestCase("192.0.2.7:4000 accepted tcp:example.com:443 [direct] email: " + Anna, "192.0.2.7:4000", "", Anna)]
    [TestCase("tcp:192.0.2.7:0 accepted tcp:example.com:443 email: " + Anna, "192.0.2.7:0", "", Anna)]
    [TestCase("from [2001:db8::7]:9 accepted tcp:[2001:db8::80]:443 [a b >> out] email: " + Anna, "[2001:db8::7]:9", "a b", Anna)]
    [TestCase("from 192.0.2.7:4000 accepted udp:192.0.2.53:53 [in -> out] email: own@example.com", "192.0.2.7:4000", "in", "")]
    public void The_lines_of_both_engines_are_read(string line, string client, string inbound, string label) =>
        Assert.That(
            AccessEntry.Parse($"2026/01/02 03:04:05.678 {line}", TimeSpan.Zero),
            Is.EqualTo(new AccessEntry(new UserConnection(label, IPEndPoint.Parse(client)), inbound, TimeSpan.Zero))
        );

    [TestCase("from 0.0.0.0:0 accepted tcp:example.com:443 email: " + Anna)]
    [TestCase("[Info] a name: 192.0.2.7:4000 accepted tcp:example.com:443 email: " + Anna)]
    public void Other_lines_name_nobody(string line) => Assert.That(AccessEntry.Parse($"2026/01/02 03:04:05 {line}", default), Is.Null);

    [Test]
    public void A_socket_that_two_users_share_belongs_to_both_and_is_reported_as_shared()
    {
        ConnectionOwners owners = Owners();
        owners.Update([Entry(Anna, 1), Entry(Bert, 1), Entry(Anna, 2)], [Socket(1), Socket(2)], default);

        Assert.That(Of(owners, Anna), Is.EqualTo("1 2, 1 shared"));
        Assert.That(Of(owners, Bert), Is.EqualTo("1, 1 shared"));
    }

    [Test]
    public void A_source_port_that_a_proxy_uses_again_does_not_keep_its_owner()
    {
        ConnectionOwners owners = Owners();
        owners.Update([Entry(Anna, 1)], [Socket(1)], default);
        owners.Update([Entry(Bert, 1)], [Socket(1) with { Inode = 2 }], default);

        Assert.That(owners.Open.Select(one => one.Label), Is.EqualTo([Bert]));
        Assert.That(Of(owners, Bert), Is.EqualTo("2, 0 shared"));
    }

    [Test]
    public void A_source_port_that_is_open_on_two_inbounds_names_neither()
    {
        ConnectionOwners owners = Owners();
        EngineSocket second = Socket(1, port: 444) with { Inode = 2 };
        owners.Update([On("ws")], [Socket(1)], default);
        Assert.That(owners.Open.Single().Inbound, Is.EqualTo("ws"));

        owners.Update([On("raw")], [Socket(1), second], default);
        Assert.That(owners.Open.Single().Inbound, Is.Empty);

        owners.Update([], [second], default);
        Assert.That(owners.Open.Single().Inbound, Is.EqualTo("raw"));

        static AccessEntry On(string inbound) => new(Entry(Anna, 1).Connection with { Inbound = inbound }, inbound, default);
    }

    [Test]
    public void A_forwarded_request_belongs_to_the_new_and_the_ownerless_sockets_of_its_inbound()
    {
        ConnectionOwners owners = Owners();
        TimeSpan later = TimeSpan.FromSeconds(InboundLimits.HandshakeSeconds + 1);
        owners.Update([Entry(Bert, 0)], [Socket(1)], default);
        owners.Update([], [Socket(1), Socket(2)], default);
        owners.Update([Entry(Anna, 0, later), Entry("", 4, later)], [Socket(1), Socket(2), Socket(3), Socket(4), Socket(5, 444)], later);

        Assert.That(Of(owners, Anna), Is.EqualTo("2 3, 0 shared"));

        owners.Update([Entry(Bert, 0, later), Entry(Bert, 2, later)], [Socket(1), Socket(2), Socket(3), Socket(6)], later);
        Assert.That(Of(owners, Anna), Is.EqualTo("3, 1 shared"), "socket 2 has been named, and socket 3 may be either user's");
    }

    [Test]
    public void The_PROXY_protocol_hides_only_the_sockets_of_inbounds_that_accept_it()
    {
        ConnectionOwners owners = Owners();
        EngineSocket ofTheProxy = Socket(9, port: 8443);
        owners.Update([Entry(Anna, 9), Entry(Bert, 8) with { Inbound = "raw" }], [Socket(1), Socket(2, 445), ofTheProxy], default);

        Assert.That(Of(owners, Anna), Is.EqualTo("2, 0 shared"));
    }

    [Test]
    public void A_socket_is_forgotten_when_it_is_missing_twice()
    {
        ConnectionOwners owners = Owners();
        owners.Update([Entry(Anna, 1)], [Socket(1)], default);
        owners.Update([], [], default);
        owners.Update([], [Socket(1)], default);
        Assert.That(owners.Open, Is.Not.Empty);

        owners.Update([], [], default);
        owners.Update([], [], default);
        Assert.That(owners.IsEmpty, Is.True);
    }

    [Test]
    public void A_connection_that_is_logged_after_its_user_was_removed_ends_unless_the_user_is_back()
    {
        var connections = new ListedConnections();
        var sessions = new OpenSessions(TimeProvider.System, NullLogger<OpenSessions>.Instance);
        sessions.Follow(connections);
        sessions.Revoke([Anna, Bert]);
        sessions.Admit(Bert);
        connections.Open.AddRange([Entry(Anna, 1).Connection, Entry(Bert, 2).Connection]);

        sessions.EndRevoked();

        Assert.That(connections.Open.Select(one => one.Label), Is.EqualTo([Bert]));
    }

    [Test]
    public void Each_failure_to_close_a_removed_users_connection_is_reported_once()
    {
        var connections = new ListedConnections { Error = new UnauthorizedAccessException() };
        var sessions = new OpenSessions(TimeProvider.System, NullLogger<OpenSessions>.Instance);
        sessions.Follow(connections);
        connections.Open.Add(Entry(Anna, 1).Connection);

        sessions.Revoke([Anna]);
        Assert.That(sessions.TakeError(), Is.SameAs(connections.Error));

        connections.Error = null;
        sessions.EndRevoked();
        Assert.That(sessions.TakeError(), Is.Null);
        Assert.That(connections.Open, Is.Empty);
    }

    [Test]
    public void An_IPv6_network_is_one_device_and_an_address_that_only_tests_servers_is_none()
    {
        AccessEntry[] entries =
        [
            Request("[2001:db8::1]:1", "tcp:example.com:443"),
            Request("[2001:db8::2]:1", "udp:192.0.2.53:53"),
            Request("192.0.2.7:1", "tcp:www.gstatic.com:80"),
        ];
        UserConnection[] open = [entries[0].Connection, entries[2].Connection];
        var requests = new RecentRequests();
        requests.Update(entries, open, TimeSpan.FromMinutes(1));

        DeviceUse use = requests.DevicesOf(_ => true, open.Select(one => (one, 7_000L)), TimeSpan.FromMinutes(1)).Single();
        Assert.That(((use.User, use.Device), use.IsOpen, use.IdleMs), Is.EqualTo((DeviceKey.Of(entries[1].Connection), true, 7_000L)));

        requests.Update([], [], TimeSpan.FromMinutes(1));
        Assert.That(requests.Users, Is.Empty);

        static AccessEntry Request(string client, string target) =>
            AccessEntry.Parse($"2026/01/02 03:04:05 from {client} accepted {target} email: {Anna}", TimeSpan.Zero)!;
    }

    private static ConnectionOwners Owners() => new(ChildConnections.ReadPorts(Config));

    private static AccessEntry Entry(string label, int source, TimeSpan time = default) =>
        new(new UserConnection(label, new IPEndPoint(IPAddress.Loopback, source)), "", time);

    private static EngineSocket Socket(int source, int port = 443) => new((ulong)source, port, new IPEndPoint(IPAddress.Loopback, source));

    private static string Of(ConnectionOwners owners, string label)
    {
        (IReadOnlySet<ulong> inodes, int shared) = owners.SocketsOf(one => one.Label == label);
        return $"{string.Join(' ', inodes.Order())}, {shared} shared";
    }
}
