using NexaLoak.Orchestrator.Fleet.Bans;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>A run in which a censor's blocks overlap in up to three networks, whose observers also fail and lie.</summary>
/// <param name="Scenario">The fleet.</param>
/// <param name="Observers">The kind of each network's observer.</param>
/// <param name="HasDomesticServer">Whether the first server is inside the country, without the fleet knowing.</param>
/// <param name="Blocks">What happens.</param>
internal sealed record CensorCampaign(
    FleetScenario Scenario,
    IReadOnlyList<string> Observers,
    bool HasDomesticServer,
    IReadOnlyList<Block> Blocks
)
{
    private static readonly string[] Kinds = [InsideObserver.Url, Observer.Globalping, Observer.Probe];
    private static readonly int[] Sizes = [3, 4, 5, 6, 8];

    /// <summary>Draws an episode of one to three blocks about every three days. Each block hits some of the networks.</summary>
    public static CensorCampaign Draw(int seed, int days)
    {
        var random = new Random(FleetScenario.Draw(seed, days: 1).Faults[0].Pick);
        string[] observers = random.GetItems(Kinds, random.Next(1, 4));
        List<Block> blocks = [];
        List<Fault> faults = [];
        for (var at = TimeSpan.FromDays(1.1); at.TotalDays < days; at += TimeSpan.FromHours(random.Next(48, 96)))
        {
            for (int left = random.Next(1, 4); left > 0; left--)
            {
                var kind = (BlockKind)random.Next(Enum.GetValues<BlockKind>().Length);
                TimeSpan begin = at + TimeSpan.FromMinutes(random.Next(180));
                var block = new Block(kind, 0, begin, TimeSpan.FromHours(random.Next(4, 10)), random.Next());
                int networks = random.Next(1, 1 << observers.Length);
                blocks.AddRange(
                    Enumerable
                        .Range(0, observers.Length)
                        .Where(one => (networks & (1 << one)) != 0)
                        .Select(one => block with { Network = one })
                );
            }

            var election = new Fault(at + TimeSpan.FromMinutes(random.Next(240)), FaultKind.Election, FaultTarget.Any, 0, default, false);
            faults.AddRange([election, election with { At = at + TimeSpan.FromHours(20), Kind = FaultKind.CleanUp }]);
        }

        var scenario = new FleetScenario(seed, days, Sizes[random.Next(Sizes.Length)]) { Faults = faults };
        return new CensorCampaign(scenario, observers, HasDomesticServer: random.Next(3) == 0, blocks);
    }

    public (FleetResult Result, DiagnosisCheck Check) Run()
    {
        DiagnosisCheck? check = null;
        FleetResult result = FleetRun.Run(Scenario, world =>
        {
            check = new DiagnosisCheck(world);
            world.Log.OnAccepted += check.OnAccepted;
            world.Censor.DomesticServer = HasDomesticServer ? 1 : null;
            world.Censor.Observers.AddRange(Observers.Select((kind, index) => new InsideObserver(world, index, kind, check.Judge)));
            foreach (Block block in Blocks)
            {
                world.After(block.At, () => Begin(world, block, check));
            }
        });
        return (result, check!);
    }

    /// <summary>Aims a block at the current addresses, and schedules its end.</summary>
    public static void Begin(World world, Block drawn, DiagnosisCheck? check = null)
    {
        string[] addresses = [.. world.Fleet.Nodes.Values.Select(node => node.Address).Where(address => !world.Censor.IsDomestic(address))];
        bool isSingle = drawn.Kind is BlockKind.Address or BlockKind.Range or BlockKind.Freeze;
        Block block = drawn with { Targets = isSingle ? [addresses[drawn.Pick % addresses.Length]] : addresses };
        InsideObserver observer = world.Censor.Observers[block.Network];
        string text =
            $"{block.Kind} {(isSingle ? block.Targets[0] : $"variant {block.Pick % 10}")} in {observer.Network} ({observer.Kind})";
        world.Disturb($"{text} for {block.Duration}");
        world.Seen.Add($"block {block.Kind}");
        world.Censor.Active.Add(block);
        check?.OnChange(block);
        world.After(block.Duration, () =>
        {
            check?.BeforeEnd(block);
            world
                .Servers.FindAll(server => server.Addresses.Exists(world.Censor.Hinders))
                .ForEach(server => server.FailedUntil = world.Now);
            world.Disturb($"{text} ends");
            world.Censor.Active.Remove(block);
            check?.OnChange(block);
        });
    }
}
