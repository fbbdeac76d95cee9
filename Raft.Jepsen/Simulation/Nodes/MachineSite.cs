using Raft.Core.Sessions;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>Where one instance of a state machine runs.</summary>
/// <param name="World">The run.</param>
/// <param name="Host">The member.</param>
/// <param name="Clock">The clock of the process.</param>
/// <param name="Ledger">The ledger of the group.</param>
/// <param name="LogClock"><c>null</c> without sessions.</param>
internal sealed record MachineSite(NodeWorld World, NodeHost Host, NodeProcessClock Clock, CommandLedger Ledger, LogClock? LogClock)
{
    public required bool HasChecksum { get; init; }

    /// <summary>What a crashed process still does on its way out has no effect.</summary>
    public bool HasEnded => Host.Process?.Clock != Clock;

    public void Violate(string property, string detail)
    {
        if (!HasEnded)
        {
            World.Violate(property, $"node {Host.Id}, group {Ledger.Group}: {detail}");
        }
    }
}
