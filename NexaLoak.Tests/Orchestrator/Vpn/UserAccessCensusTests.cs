using System.Collections.Immutable;
using NexaLoak.Orchestrator.Features.Vpn.Impact;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Presets;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>The verdict counts the active users who have no link.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class UserAccessCensusTests
{
    private const long Now = FleetBuilder.Time;

    private static readonly NodeView View = new()
    {
        Name = "n1",
        IsFresh = true,
        Members = ImmutableSortedDictionary<ulong, string>.Empty,
        NowUnixMs = Now,
    };

    private int _parses;

    [Test]
    public void Users_outside_the_accepted_groups_need_the_operator_until_the_config_accepts_them()
    {
        var census = new UserAccessCensus(Setup);
        FleetUsers users = FleetUsers.None.Set(User(1, "premium"), User(2, ""), User(3, "staff"), User(4, "") with { IsOff = true });
        FleetData fleet = Accepting("${user:premium}", version: 1) with { Users = users };

        NodeView view = census.AddToView(View, fleet);

        Verdict verdict = FleetSummary.Of(fleet, view).Verdict;
        Assert.That(verdict.Level, Is.EqualTo(VerdictLevel.NeedsYou));
        Assert.That(verdict.Doing, Does.Contain("no entry for 2 active users").And.Contain("only users in premium"));
        Assert.That(Alarms.Of(fleet, view).Select(alarm => alarm.Text), Has.One.Contain("active users without a link"));
        Assert.That(census.AddToView(View, Accepting("${user}", version: 2) with { Users = users }).UsersWithoutLink.Count, Is.Zero);
    }

    [Test]
    public void The_count_follows_changes_of_users_and_of_the_time()
    {
        var random = new Random(1);
        var census = new UserAccessCensus(Setup);
        FleetData fleet = Accepting("${user:premium}", version: 1);
        for (long now = Now; now < Now + 500; now += random.Next(-2, 6))
        {
            FleetUser user = User((ulong)random.Next(1, 20), random.Next(3) == 0 ? "premium" : "") with
            {
                ExpiresUnixMs = now + random.Next(40),
                UsedUpUntilUnixMs = now + random.Next(-20, 20),
            };
            fleet = fleet with { Users = random.Next(4) == 0 ? fleet.Users.Remove(user.Name) : fleet.Users.Set(user) };

            int expected = fleet.Users.Users.Values.Count(one => one.IsServed(now) && !one.IsIn("premium"));
            Assert.That(census.AddToView(View with { NowUnixMs = now }, fleet).UsersWithoutLink.Count, Is.EqualTo(expected));
        }

        Assert.That(_parses, Is.EqualTo(1));
    }

    private static FleetUser User(ulong number, string groups) =>
        FleetUser.From(
            new UserRecord
            {
                Name = $"user{number}",
                Number = number,
                Id = $"00000000-0000-4000-8000-{number:D12}",
            }
        ) with
        {
            Groups = groups,
        };

    private static FleetData Accepting(string client, ulong version)
    {
        string template = PresetTemplates.Tls([]).Replace("${user}", client, StringComparison.Ordinal);
        return FleetData.Empty with
        {
            Vpn = new VpnDocument
            {
                Version = version,
                Text = template,
                SetUnixMs = Now,
            },
        };
    }

    public static AccessSetup SetupOf(FleetData fleet) =>
        new AccessSetup(fleet.Vpn.Text, ["vpn.test"], "", ServerEngine.LatestXray, fleet.Users)
        {
            Address = "192.0.2.1",
            Port = 443,
            ServesSubscriptions = true,
            Value = name => $"${{{name}}}",
        };

    private AccessSetup Setup(FleetData fleet)
    {
        _parses++;
        return SetupOf(fleet);
    }
}
