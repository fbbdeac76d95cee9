using Raft.Core.Consensus;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>The features that one seed switches on.</summary>
internal sealed record NodePlan
{
    public const int MaxElectionTicks = 12;
    public const long Tick = 100 * NodeWorld.Millisecond;
    public const long MaxElectionTimeout = MaxElectionTicks * Tick;
    public const long MaxStaleness = 3 * Tick;

    /// <summary>About 25 commands.</summary>
    public const long SmallBudget = 1_500;

    public required int Founders { get; init; }

    public required Founding Founding { get; init; }

    public required bool HasGroups { get; init; }

    /// <summary>The bytes that all groups may have under way to one peer.</summary>
    public required long GroupBudget { get; init; }

    public required bool BalancesLeaders { get; init; }

    public required bool HasSessions { get; init; }

    public required bool HasChecksums { get; init; }

    /// <summary>In microseconds.</summary>
    public required long ChecksumInterval { get; init; }

    /// <summary>The last founder is a witness, and the operator adds more.</summary>
    public required bool HasWitnesses { get; init; }

    /// <summary>The operator keeps at least this many voters in the cluster and in each group.</summary>
    public required int MinVoters { get; init; }

    /// <summary><c>null</c> if each member draws its own.</summary>
    public required MachineKind? Machine { get; init; }

    /// <summary><c>null</c> if each member draws its own.</summary>
    public required RaftOptions? Options { get; init; }

    public static NodePlan Draw(NodeWorld world)
    {
        (int founders, bool hasGroups, bool hasWitnesses) = (world.OneIn(3) ? 5 : 3, world.OneIn(3), world.OneIn(4));
        return new NodePlan
        {
            Founders = founders,
            Founding = world.Pick(Enum.GetValues<Founding>()),
            HasGroups = hasGroups,
            GroupBudget = world.Pick([SmallBudget, 4 << 20]),
            BalancesLeaders = world.OneIn(2),
            HasSessions = !world.OneIn(6),
            HasChecksums = !world.OneIn(3),
            ChecksumInterval = world.Pick([1, 3, 10]) * NodeWorld.Second,
            HasWitnesses = hasWitnesses,
            MinVoters = Math.Min(world.Pick([1, 2, 3, 3]), hasGroups && hasWitnesses ? founders - 1 : founders),
            Machine = world.OneIn(4) ? null : world.Pick(Enum.GetValues<MachineKind>()),
            Options = world.OneIn(2) ? DrawOptions(world) : null,
        };
    }

    public static RaftOptions DrawOptions(NodeWorld world) =>
        new()
        {
            ElectionTicks = world.Pick([6, 10, 10, MaxElectionTicks]),
            LeaseReads = world.OneIn(2),
            Priority = world.Pick([100, 100, 100, 80, 40]),
            TrailingEntries = (ulong)world.Random.Between(0, 100),
            LogCacheBytes = world.OneIn(3) ? 0 : 1 << 20,
            SnapshotChunkBytes = world.Pick([256, 64 << 10]),
        };

    public override string ToString() =>
        $"{Founders} founders ({Founding}), groups: {(HasGroups ? $"budget {GroupBudget}" : "none")}, sessions: {HasSessions}, "
        + $"checksums: {HasChecksums}, witnesses: {HasWitnesses}, state machines: {Machine?.ToString() ?? "mixed"}";
}
