using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Vpn.Paths;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Bans;

/// <summary>"Possibly blocked" for n1. A server reports its count of users every 30 seconds.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Parallelizable(ParallelScope.All)]
internal sealed class UserLossTests
{
    private FleetData _fleet = new BannedFleet(2).Fleet;
    private long _now = FleetBuilder.Time;

    private IEnumerable<string> Findings => UserLossFindings.Of(_fleet, _now).Select(finding => $"{finding.Headline}. {finding.Doing}");

    [TestCase("5 0", 1u, "from 5 to 0. Other servers keep theirs")]
    [TestCase("40 33 20 11 2", 30u, "from 40 to 2. Other servers keep theirs")]
    [TestCase("12 0", 0u, "This may be an internet shutdown")]
    [TestCase("6 0", 0u, null)]
    [TestCase("2 0", 9u, null)]
    [TestCase("100 60", 9u, null)]
    [TestCase("20 0 0 15", 9u, null)]
    [TestCase("9 9 9 8 8 8 7 7 7 6 6 6 5 5 5 4 4 4 3 3 3 2 2 2 1 1 1 0", 9u, null)]
    public void Only_a_sudden_loss_beyond_chance_is_reported(string counts, uint elsewhere, string? expected)
    {
        Report("n2", elsewhere);
        Report("n1", Array.ConvertAll(counts.Split(' '), uint.Parse));

        Assert.That(Findings, expected is null ? Is.Empty : Has.One.StartsWith("n1 is possibly blocked").And.One.Contains(expected));
    }

    [Test]
    public void The_operator_settles_it([Values] bool isBanned)
    {
        Report("n1", 20, 1);

        _fleet = BanCommands.Settle(_fleet, new SettleBan { Name = "n1", IsBanned = isBanned }, new CommandOrigin(1, 1, _now)).Fleet;
        Report("n1", 0);

        Assert.That(Findings, Is.Empty);
    }

    [Test]
    public void An_outage_or_a_drain_explains_it([Values(IncidentKind.Recovered, IncidentKind.Unassigned)] IncidentKind kind)
    {
        Report("n1", 20);
        _fleet = _fleet.WithIncident(kind, _now, "n1", FleetBuilder.Address(1));
        Report("n1", 18, 0);

        Assert.That(Findings, Is.Empty);
    }

    private void Report(string server, params uint[] counts)
    {
        foreach (uint users in counts)
        {
            ServerPaths paths = UserLoss.Track(_fleet.PathsOf(server), users, _now += 30_000) with { Users = users };
            _fleet = _fleet with { Paths = _fleet.Paths.SetItem(server, ServerPaths.From(paths.ToRecord(server))) };
        }
    }
}
