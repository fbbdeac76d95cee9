using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Simulation.Fleet;
using NUnit.Framework;
using Setup = NexaLoak.Tests.Simulation.Blocks.BlockScenario.Setup;

namespace NexaLoak.Tests.Simulation.Blocks;

/// <summary>Single blocks against three servers, with the observer that <c>up</c> sets up. All times are virtual.</summary>
[Slow]
[Long]
internal sealed class GlobalpingRepairTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly BlockScenario Usual = new(Seed: 1, Servers: 3, Setup.GlobalpingAndProvider);

    [TestCase("IR", 1)]
    [TestCase("IR,RU", 20)]
    public void A_blocked_server_leaves_DNS_and_stays_out_when_all_probes_change(string countries, int networks)
    {
        using var run = new BlockRun(Usual with { Countries = countries, ProbeNetworks = networks });
        string blocked = Begin(run, BlockKind.Address).Single();

        Assert.That(run.Run(Hour, () => !IsPublished(run, blocked)).TotalMinutes, Is.AtMost(10), run.Timeline);

        int before = run.Globalping.Service.Probes.Count;
        Array.ForEach(countries.Split(','), country => run.Globalping.Service.AddCountry(country, 20));
        run.Globalping.Service.Probes.RemoveRange(0, before);
        Assert.That(run.Run(2 * Hour, () => IsPublished(run, blocked)), Is.EqualTo(2 * Hour), run.Timeline);
        Assert.That((run.World.Records.Count, run.World.Fleet.Machines.Machines.Count), Is.EqualTo((3, 1)));
        Assert.That(run.World.Fleet.Bans.Observers, Has.Count.AtMost(3 * countries.Split(',').Length));
    }

    [TestCase(BlockKind.AllAddresses, "IR,RU")]
    [TestCase(BlockKind.Port, "IR")]
    public void A_block_of_all_addresses_is_repaired_within_the_free_quota(BlockKind kind, string countries)
    {
        using var run = new BlockRun(Usual with { Countries = countries });
        IReadOnlyList<string> blocked = Begin(run, kind);

        TimeSpan repair = run.Run(Hour, () => run.AreAllOnline && !blocked.Any(address => IsPublished(run, address)));

        Assert.That(repair.TotalMinutes, Is.AtMost(20), run.Timeline);
        Assert.That((run.World.Violation, run.Globalping.Service.Refusals), Is.EqualTo(((Violation?)null, 0)));
    }

    [TestCase(BlockKind.Shutdown, "an internet shutdown")]
    [TestCase(BlockKind.Name, "a blocked name")]
    [TestCase(BlockKind.Port, "a blocked port")]
    public void What_no_new_address_repairs_is_named_and_costs_nothing(BlockKind kind, string cause)
    {
        using var run = new BlockRun(Usual);
        Begin(run, kind, isEverywhere: true);

        run.Run(2 * Hour);

        Assert.That(StatusOf(run).Split('\n'), Has.One.Contain(cause), run.Timeline);
        Assert.That((run.World.Records.Count, run.World.Fleet.Machines.Machines.Count), Is.EqualTo((3, 0)), run.Timeline);
    }

    [Test]
    public void While_the_only_server_is_retested_and_replaced_the_status_is_neither_well_nor_asks_for_help()
    {
        using var run = new BlockRun(Usual with { Servers = 1 });
        Begin(run, BlockKind.Address);

        run.Run(Hour, () => run.World.Fleet.Bans.Observers.Values.All(observer => observer.Servers["own1"].BadRounds > 0));
        Assert.That(StatusOf(run), Does.Contain("own1 has failed the observers' last test. Nothing to do."));

        run.Run(Hour, () => run.World.Fleet.Domain.Frozen.Length > 0);
        Assert.That(run.World.Fleet.Domain.Frozen, Is.Not.Empty);
        Assert.That(StatusOf(run), Does.Contain("own1 is banned").And.Not.Contain("suspended"));
    }

    [Test]
    public void A_new_server_is_kept_when_Globalping_has_no_probe_left()
    {
        using var run = new BlockRun(Usual with { UsersPerApp = 0 });
        Begin(run, BlockKind.Address);
        run.Run(Hour, () => !run.World.Fleet.Machines.Machines.IsEmpty);

        run.Globalping.Service.Probes.Clear();
        run.Run(2 * Hour);

        Assert.That(run.World.Fleet.Machines.Machines.Values.Single().Stage, Is.EqualTo(MachineStage.Serving), run.Timeline);
    }

    [Test]
    public void A_small_network_that_reaches_no_server_gets_one_spare_address()
    {
        using var run = new BlockRun(Usual with { Equipment = Setup.GlobalpingAndSpares, ProbeNetworks = 3, CensoredNetworks = 3 });
        IReadOnlyList<string> blocked = Begin(run, BlockKind.AllAddresses);

        run.Run(Hour / 2);

        Assert.That(run.World.Records.Select(record => record.Address).Except(blocked).Count(), Is.EqualTo(1), run.Timeline);
    }

    [Test]
    public void Users_on_a_reserve_follow_a_change_of_all_addresses()
    {
        using var run = new BlockRun(Usual with { Servers = 1 });
        Begin(run, BlockKind.Name, isEverywhere: true);
        Begin(run, BlockKind.AllAddresses);

        run.Run(Hour);

        Assert.That(run.AreAllOnline, Is.True, run.Timeline);
    }

    [Test]
    public void A_failed_replacement_is_not_retried_after_the_ban_has_ended()
    {
        using var run = new BlockRun(Usual with { Servers = 1 });
        Begin(run, BlockKind.Address);
        Begin(run, BlockKind.FreezeAll, isEverywhere: true);
        run.Run(Hour);
        Assert.That(MachineGates.IsFollowed(run.World.Fleet, run.World.UnixMs), Is.True, "orders are suspended for a day");

        run.Run(25 * Hour);

        Assert.That(run.World.Violation, Is.Null, run.Timeline);
    }

    [Test]
    public void A_freeze_of_servers_at_several_providers_orders_none()
    {
        using var run = new BlockRun(Usual);
        int servers = run.World.Servers.Count;
        Begin(run, BlockKind.FreezeAll, isEverywhere: true);

        run.Run(Hour);

        Assert.That((run.World.Servers.Count, run.World.Fleet.Machines.Machines.Count), Is.EqualTo((servers, 0)), run.Timeline);
        Assert.That(StatusOf(run), Does.Contain("stalled by DPI"));
    }

    [Test]
    public void Routine_rounds_leave_half_of_the_quota()
    {
        using var run = new BlockRun(Usual with { Countries = "IR,RU,CN" });

        run.Run(3 * Hour);

        Assert.That(run.Globalping.Service.MostTestsInAnHour, Is.InRange(50, 125));
    }

    [Test]
    public void Without_an_observer_a_server_that_loses_its_users_is_possibly_blocked()
    {
        using var run = new BlockRun(Usual with { Equipment = Setup.Plain });
        string blocked = Begin(run, BlockKind.Address).Single();

        run.Run(TimeSpan.FromMinutes(5));

        Assert.That(StatusOf(run), Does.Contain("own2 is possibly blocked").And.Contain("'nexaloak bans confirm own2'"));
        Assert.That(IsPublished(run, blocked), Is.True);
    }

    private static IReadOnlyList<string> Begin(BlockRun run, BlockKind kind, bool isEverywhere = false)
    {
        run.Run(Hour / 2);
        CensorCampaign.Begin(run.World, new Block(kind, 0, default, 9 * Hour, isEverywhere ? 0 : 1) { SparesNewAddresses = !isEverywhere });
        return run.World.Censor.Active[0].Targets;
    }

    private static bool IsPublished(BlockRun run, string address) => run.World.Records.Exists(record => record.Address == address);

    private static string StatusOf(BlockRun run) =>
        string.Join('\n', run.Leader.Get<StatusReader>().Summarize().Problems.Select(problem => $"{problem.Headline}. {problem.You}"));
}
