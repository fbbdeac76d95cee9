using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Bans;

/// <summary>What the status says about the DNS records of banned servers.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class BanFindingsTests
{
    private const string Reason = "No other address works.";

    private readonly BannedFleet _fleet = new(servers: 3);

    [TestCase(0, "n1 and n2 are removed from DNS until they are reachable again, or you clear the ban.")]
    [TestCase(1, $"n1 stays in DNS: {Reason} n2 is removed from DNS until it is reachable again, or you clear the ban.")]
    [TestCase(2, $"n1 and n2 stay in DNS: {Reason}")]
    public void A_banned_server_that_stays_in_DNS_is_not_called_removed(int kept, string text)
    {
        Ban("n1");
        Ban("n2");

        Assert.That(Doing(Keeping(kept)), Is.EqualTo(text));
    }

    [Test]
    public void A_manual_ban_also_says_that_the_server_stays()
    {
        _fleet.State.Send(
            new Command
            {
                SettleBan = new SettleBan { Name = "n1", IsBanned = true },
            }
        );

        Assert.That(Doing(Keeping(1)), Does.EndWith($"n1 stays in DNS: {Reason}"));
    }

    [Test]
    public void The_AAAA_record_is_named_while_the_server_works()
    {
        _fleet.State.Send(new Command { AnnounceIpv6 = new AnnounceIpv6 { Address = "2001:db8::2" } }, proposer: 2);
        Ban("n1");
        Ban("n2");
        Assert.That(Doing(_fleet.Fleet), Does.Contain("DNS keeps the IPv6 address of n2,"));

        _fleet.State.Send(FleetBuilder.Judge(2, NodeHealth.Crashed, ControlState.Unreachable));
        Assert.That(Doing(_fleet.Fleet), Does.Not.Contain("IPv6"));
    }

    private static string Doing(FleetData fleet) => BanFindings.Of(fleet, FleetBuilder.Time).Single().Doing;

    private void Ban(string name) =>
        _fleet.State.Send(
            new Command
            {
                JudgeBan = new JudgeBan
                {
                    Name = name,
                    State = BanState.Standing,
                    Networks = { "AS1" },
                },
            }
        );

    private FleetData Keeping(int servers) =>
        _fleet.Fleet with
        {
            Domain = _fleet.Fleet.Domain with { Frozen = Reason },
            Published = _fleet.Fleet.Published.AddRange(
                _fleet.Fleet.Nodes.Values.Take(servers).ToDictionary(node => node.Address, node => new PublishedAddress(node.Name, 1))
            ),
        };
}
