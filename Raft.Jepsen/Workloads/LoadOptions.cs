using Raft.Jepsen.Simulation;

namespace Raft.Jepsen.Workloads;

/// <summary>What clients do, whatever the nodes are.</summary>
internal sealed record LoadOptions
{
    /// <summary>What they ask for; <c>null</c> if a program gets its own requests, and so has no keys.</summary>
    public required Workload? Workload { get; init; }

    /// <summary>Clients at a time; at least 1.</summary>
    public required int Concurrency { get; init; }

    /// <summary>Operations a second that all clients together try for; at least 1.</summary>
    public required int Rate { get; init; }

    /// <summary>Leaders serve reads by lease.</summary>
    public required bool Leases { get; init; }

    /// <summary>All reads are linearizable ones, because the nodes know no other kind.</summary>
    public bool OnlyLinearizable { get; init; }

    /// <summary>How old, by a right clock, what a bounded read sees may be.</summary>
    public required TimeSpan StalenessBound { get; init; }

    /// <summary>The time from one request of a client to its next: half to one and a half of what the rate asks for.</summary>
    public TimeSpan DrawPause(RandomStream random)
    {
        long mean = 1_000_000L * Concurrency / Rate;
        return TimeSpan.FromMicroseconds(random.Between(mean / 2, mean * 3 / 2));
    }
}
