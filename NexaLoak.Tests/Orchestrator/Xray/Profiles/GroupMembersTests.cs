using System.Net;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Profiles;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Xray.Profiles;

/// <summary>Which blocks the group <c>auto</c> survives, and the order of its members.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class GroupMembersTests
{
    [Test]
    public void Each_core_survives_every_pair_of_blocks_that_leaves_a_path([Values(1, 2, 3, 50)] int servers, [Values] bool isFast)
    {
        ClientServer[] entries = DefaultEntries.Of(servers);
        foreach (ClientCore core in ClientCore.All)
        {
            IReadOnlyList<ClientServer> members = Auto(core, entries, isFast ? FailoverMode.Fast : FailoverMode.Economical);

            Assert.That(Fatal([.. entries.Where(core.CanUse)], members), Is.Empty, core.Name);
            Assert.That(members.Select(member => member.IsReserve), Is.Ordered);
        }
    }

    [Test]
    public void IPv6_adds_members_and_displaces_none([Values(1, 2, 3)] int servers)
    {
        ClientServer[] entries = DefaultEntries.Of(servers);
        IEnumerable<ClientServer> ipv6 = entries
            .Where(entry => !entry.IsByName)
            .Select(entry => entry with { Host = $"2001:db8::{entry.Host[^1]}", Title = $"{entry.Title}6" });

        IReadOnlyList<ClientServer> members = Auto(ClientCore.SingBox, [.. entries, .. ipv6]);

        Assert.That(Titles(members.Where(member => !member.IsIpv6)), Is.EqualTo(Titles(Auto(ClientCore.SingBox, entries))));
        Assert.That(Titles(members.Where(member => member.IsIpv6)), Is.EqualTo("n1-tls6 n1-udp6"));
    }

    [Test]
    public void So_does_any_other_config()
    {
        var random = new Random(1);
        for (int run = 0; run < 300; run++)
        {
            ClientServer[] inbounds =
            [
                .. Enumerable
                    .Range(0, random.Next(1, 5))
                    .Select(_ =>
                        DefaultEntries.Of(1)[2] with
                        {
                            Port = 443 + random.Next(3),
                            ServerName = $"{random.Next(3)}.example.com",
                            Alpn = random.Next(3) == 0 ? ["h3"] : [],
                            IsReserve = random.Next(3) == 0,
                        }
                    ),
            ];
            ClientServer[] entries =
            [
                .. Enumerable.Range(1, random.Next(1, 6)).SelectMany(n => inbounds.Select(one => one with { Host = $"203.0.113.{n}" })),
            ];

            Assert.That(Fatal(entries, Auto(ClientCore.Xray, entries)), Is.Empty, $"run {run}");
        }
    }

    [Test]
    public void A_copy_of_an_inbound_on_another_port_is_a_member_although_the_servers_fill_the_group()
    {
        ClientServer[] entries = [.. Ordinary(3).SelectMany(one => (ClientServer[])[one, one with { Port = 8443 }])];

        Assert.That(Auto(ClientCore.Xray, entries).Select(member => member.Port), Is.SupersetOf((int[])[443, 8443]));
    }

    [Test]
    public void Xray_tries_Vision_on_each_server_and_then_XHTTP_on_the_first()
    {
        Assert.That(Titles(Auto(ClientCore.Xray, Ordinary(1))), Is.EqualTo($"n1-vision n1-xhttp {DefaultEntries.Name}"));
        Assert.That(Titles(Auto(ClientCore.Xray, DefaultEntries.Of(3))), Does.StartWith("n1-vision n2-vision n3-vision n1-xhttp "));
    }

    [Test]
    public void Members_keep_the_fleets_order_even_if_a_later_one_shares_less_with_the_first()
    {
        ClientServer[] tls = [.. Ordinary(3).Where(entry => entry.Security == "tls")];

        Assert.That(Titles(Auto(ClientCore.Xray, [tls[0], tls[1], tls[2] with { Port = 8443 }])), Is.EqualTo("n1-tls n2-tls n3-tls"));
    }

    [Test]
    public void An_app_that_can_use_only_reserves_treats_them_as_ordinary()
    {
        ClientServer[] entries = [.. DefaultEntries.Of(3).Where(entry => entry.Security == "reality" || entry.IsReserve)];

        Assert.That(Auto(ClientCore.SingBox, entries).Select(member => member.IsReserve), Is.Not.Empty.And.All.False);
    }

    private static ClientServer[] Ordinary(int servers) => [.. DefaultEntries.Of(servers).Where(entry => !entry.IsReserve)];

    private static string Titles(IEnumerable<ClientServer> members) => string.Join(' ', members.Select(member => member.Title));

    private static IReadOnlyList<ClientServer> Auto(ClientCore core, ClientServer[] entries, FailoverMode mode = FailoverMode.Economical) =>
        ProfilePlan.For(core, entries, DirectSites.None, mode).Groups[0].Members;

    // The pairs of blocks that leave an entry but no member. A name may lead to the blocked address.
    private static IEnumerable<string> Fatal(ClientServer[] entries, IReadOnlyList<ClientServer> members)
    {
        (string Name, Func<ClientServer, bool> Stops)[] blocks =
        [
            ("DNS", entry => !IPAddress.TryParse(entry.Host, out _)),
            ("UDP", entry => entry.IsDatagram),
            ("TCP", entry => !entry.IsDatagram),
            .. Each(entry => $"port {entry.Port}"),
            .. Each(entry => entry.ServerName),
            .. entries.Select(entry => entry.Host).Distinct().Select(host => Block(host, entry => entry.IsByName || entry.Host == host)),
        ];
        return from one in blocks
            from other in blocks
            where members.All(entry => one.Stops(entry) || other.Stops(entry))
            where !entries.All(entry => one.Stops(entry) || other.Stops(entry))
            select $"{one.Name} and {other.Name}";

        IEnumerable<(string, Func<ClientServer, bool>)> Each(Func<ClientServer, string> trait) =>
            entries.Select(trait).Distinct().Select(value => Block(value, entry => trait(entry) == value));
        static (string, Func<ClientServer, bool>) Block(string name, Func<ClientServer, bool> stops) => (name, stops);
    }
}
