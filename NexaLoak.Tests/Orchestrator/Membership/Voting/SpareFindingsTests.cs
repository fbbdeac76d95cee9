using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Google.Protobuf;
using NexaLoak.Orchestrator.Features.Membership.Voting;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Membership.Voting;

/// <summary>When a fleet whose first three servers vote asks for spares.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class SpareFindingsTests
{
    private const long Now = FleetBuilder.Time;

    [TestCase(3, 0, "")]
    [TestCase(4, 1, "")]
    [TestCase(9, 2, "")]
    [TestCase(4, 0, "The fleet has no spare voter. Run 'nexaloak servers admit n4 --ask 10.0.0.2:7401' on the machine that holds ca.key.")]
    [TestCase(
        9,
        0,
        "The fleet has no spare voter. Run 'nexaloak servers admit n4 n5 --ask 10.0.0.2:7401' on the machine that holds ca.key."
    )]
    [TestCase(
        9,
        1,
        "The fleet has only 1 of 2 spare voters. Run 'nexaloak servers admit n5 --ask 10.0.0.2:7401' on the machine that holds ca.key."
    )]
    public void It_asks_while_it_has_fewer_than_two_and_a_server_to_admit(int servers, int spares, string alert) =>
        Assert.That(Alerts(Fleet(servers, spares)), Is.EqualTo(alert));

    [TestCase(1)]
    [TestCase(3)]
    public void For_a_server_that_has_just_joined_it_says_that_up_admits_it(int voters)
    {
        FleetData fleet = Fleet(voters + 1, 0);
        fleet = fleet with { Membership = fleet.Membership with { Voters = [.. fleet.Membership.Voters.Take(voters)] } };
        string name = $"n{voters + 1}";
        Assert.That(
            Alerts(Joined(minutesAgo: 1)),
            Does.Contain($"If 'nexaloak up' is still running, wait: it admits {name} itself. Otherwise run 'nexaloak servers admit {name} ")
        );
        Assert.That(Alerts(Joined(minutesAgo: 11)), Does.Contain($". Run 'nexaloak servers admit {name} ").And.Not.Contain("nexaloak up"));

        FleetData Joined(int minutesAgo) => Change(fleet, name, node => node with { RegisteredUnixMs = Now - (minutesAgo * 60_000L) });
    }

    [Test]
    public void It_is_advice_that_leaves_the_verdict_alone_and_can_be_dismissed()
    {
        FleetData fleet = Fleet(4, 0);
        var view = new NodeView
        {
            Name = "n2",
            Members = ImmutableSortedDictionary<ulong, string>.Empty,
            NowUnixMs = Now,
            IsFresh = true,
        };

        Assert.That(FleetSummary.Of(fleet, view).Problems.Select(finding => finding.You), Has.None.Contains("admit"));
        Assert.That(Alerts(fleet with { Alerts = fleet.Alerts with { Dismissed = ["spare-voters"] } }), Is.Empty);
    }

    [Test]
    public void It_asks_for_none_if_the_configuration_wants_none() => Assert.That(Alerts(Fleet(9, 0), wanted: 0), Is.Empty);

    [Test]
    public void It_does_not_ask_for_a_server_that_could_not_vote()
    {
        FleetData fleet = Fleet(8, 0);
        fleet = Change(fleet, "n4", node => node with { IsBehindNat = true });
        fleet = Change(fleet, "n5", node => node with { DrainedUnixMs = Now });
        fleet = Change(fleet, "n6", Lost);
        fleet = Change(fleet, "n7", node => node with { Health = NodeHealth.Unknown });
        fleet = fleet with { Membership = fleet.Membership with { Unconfirmed = ["n8"] } };
        Assert.That(Alerts(fleet), Is.Empty);
    }

    [TestCase("n1", "admit n6 --ask 10.0.0.3:7401'")]
    [TestCase("n4", "admit n6 --ask 10.0.0.2:7401'")]
    public void A_lost_voter_or_spare_uses_one_up(string lost, string command) =>
        Assert.That(Alerts(Change(Fleet(9, 2), lost, Lost)), Does.Contain(command));

    [Test]
    public void A_spare_is_promoted_whatever_the_dates_of_its_certificate()
    {
        FleetData fleet = Fleet(4, 0);
        Assert.That(Alerts(Expiring(days: -1)), Is.EqualTo(Alerts(Expiring(days: 700))));
        Assert.That(Promoted(Expiring(days: -1)), Is.EqualTo("n4"));

        FleetData Expiring(int days)
        {
            using var key = ECDsa.Create();
            DateTimeOffset end = DateTimeOffset.FromUnixTimeMilliseconds(Now).AddDays(days);
            using X509Certificate2 certificate = new CertificateRequest("CN=n4", key, HashAlgorithmName.SHA256).CreateSelfSigned(
                end.AddYears(-2),
                end
            );
            var admission = new Admission(certificate.ExportCertificatePem(), "r");
            return fleet with { Membership = fleet.Membership with { Admissions = fleet.Membership.Admissions.Add("n4", admission) } };
        }

        static string? Promoted(FleetData state) => VoterPlanner.Next(state, [1, 2], _ => TimeSpan.Zero, Now, new())?.Comes?.Name;
    }

    private static FleetNode Lost(FleetNode node) => node with { Health = NodeHealth.Crashed, Control = ControlState.Unreachable };

    private static FleetData Change(FleetData fleet, string name, Func<FleetNode, FleetNode> change) =>
        fleet with
        {
            Nodes = fleet.Nodes.SetItem(name, change(fleet.Nodes[name])),
        };

    private static FleetData Fleet(int servers, int spares)
    {
        FleetData fleet = LargeFleet.Of(servers);
        fleet = fleet.Nodes.Keys.Aggregate(fleet, (all, name) => Change(all, name, Describe));
        var admissions = Enumerable.Range(4, spares).Select(number => KeyValuePair.Create($"n{number}", new Admission("c", "r")));
        return fleet with
        {
            Membership = fleet.Membership with { Voters = [1, 2, 3], Admissions = fleet.Membership.Admissions.AddRange(admissions) },
        };

        static FleetNode Describe(FleetNode node) =>
            node with
            {
                Profile = node.Profile with { FleetAddress = $"{node.Address}:7401", SealKey = ByteString.CopyFromUtf8("k") },
            };
    }

    private static string Alerts(FleetData fleet, int wanted = Spares.DefaultCount)
    {
        var view = new NodeView
        {
            Name = "n2",
            Members = ImmutableSortedDictionary<ulong, string>.Empty,
            NowUnixMs = Now,
            WantedSpares = wanted,
        };
        return string.Join(
            '\n',
            Alarms.Of(fleet, view).Select(alarm => alarm.Text).Where(text => text.Contains("admit", StringComparison.Ordinal))
        );
    }
}
