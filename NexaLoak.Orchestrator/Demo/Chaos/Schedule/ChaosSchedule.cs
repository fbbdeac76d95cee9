namespace NexaLoak.Orchestrator.Demo.Chaos.Schedule;

/// <summary>Derives the faults of a run from its seed. A pure function.</summary>
internal static class ChaosSchedule
{
    /// <summary>The limit of a short fault. A DPI stall is always short, because the apps wait for its end.</summary>
    public const int ShortSeconds = 35;

    private const int MinSeconds = 8;

    private static readonly string[] ServerFaults =
    [
        Faults.Kill,
        Faults.Kill,
        Faults.PauseNode,
        Faults.PauseServer,
        Faults.HangEngine,
        Faults.Partition,
        Faults.CutOutbound,
        Faults.CutInbound,
        Faults.CutEgress,
        Faults.FullDisk,
    ];

    // These end by themselves.
    private static readonly string[] Commands =
    [
        Faults.Restart,
        Faults.Rollout,
        Faults.BadConfig,
        Faults.MistypedGroup,
        Faults.Replace,
        Faults.Remove,
    ];

    /// <summary>The lanes of a run. Lanes run concurrently, and the faults of one lane never overlap.</summary>
    public static IReadOnlyList<IReadOnlyList<PlannedFault>> Create(int seed, int seconds)
    {
        var seeds = new Random(seed);
        return
        [
            Lane([.. ServerFaults, Faults.LoseQuorum], FaultTarget.Voter, maxPause: 25),
            Lane([.. ServerFaults, Faults.Destroy], FaultTarget.Exit, maxPause: 25),
            Lane([Faults.Ban, Faults.Ban, Faults.DpiStall], FaultTarget.Public, maxPause: 120),
            Lane([Faults.ClockJump], FaultTarget.Public, maxPause: 120),
            Lane([Faults.DnsApi, Faults.CloudApi, Faults.ChatApi], FaultTarget.None, maxPause: 60),
            Lane([Faults.Drain, .. Commands], FaultTarget.Public, maxPause: 60),
            Lane([Faults.PacketLoss, Faults.Delay, Faults.CutLeader], FaultTarget.Public, maxPause: 40),
        ];

        // Each lane has its own generator, so a longer run of a seed begins like a shorter one.
        List<PlannedFault> Lane(string[] kinds, FaultTarget target, int maxPause) =>
            Deal(new Random(seeds.Next()), [.. kinds], target, maxPause, seconds);
    }

    // A shuffled deck, so that each kind occurs before any repeats.
    private static List<PlannedFault> Deal(Random random, string[] deck, FaultTarget target, int maxPause, int seconds)
    {
        List<PlannedFault> lane = [];
        for (int from = random.Next(3, maxPause - 3); from + MinSeconds <= seconds; from = lane[^1].To + random.Next(5, maxPause))
        {
            if (lane.Count % deck.Length == 0)
            {
                random.Shuffle(deck);
            }

            string kind = deck[lane.Count % deck.Length];
            int to = Math.Min(seconds, from + DurationOf(kind, random));
            lane.Add(new PlannedFault(kind, TargetOf(kind, target, random), from, to, random.Next()));
        }

        return lane;
    }

    // Some faults outlast the 60 s for which a status may be wrong, and the minute after which the fleet replaces a server.
    private static int DurationOf(string kind, Random random) =>
        Commands.Contains(kind) ? MinSeconds
        : kind is not (Faults.LoseQuorum or Faults.DpiStall) && random.Next(3) == 0 ? random.Next(75, 110)
        : random.Next(MinSeconds, ShortSeconds);

    private static FaultTarget TargetOf(string kind, FaultTarget usual, Random random) =>
        kind is Faults.Rollout or Faults.BadConfig or Faults.MistypedGroup ? FaultTarget.None
        : kind is Faults.Replace or Faults.Remove or Faults.Destroy or Faults.CutLeader ? FaultTarget.Provisioned
        : kind == Faults.LoseQuorum || (usual != FaultTarget.Exit && usual != FaultTarget.None && random.Next(3) == 0) ? FaultTarget.Leader
        : usual;
}
