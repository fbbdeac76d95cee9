using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node.Recovery;

namespace NexaLoak.Orchestrator.Fleet.Provisioning;

/// <summary>When the fleet may delete a server without being asked to: pure functions.</summary>
internal static class DeletionRules
{
    /// <summary>How the note of a failed order begins while its server may not be deleted.</summary>
    public const string HeldNote = "failed, but is not deleted: ";

    /// <summary>Whether the state machine enforces these rules. Until an upgrade is finished, the leader does.</summary>
    public static bool AreReplicated(FleetData fleet) => CommandKinds.IsAgreed(fleet, Command.KindOneofCase.SweepServer);

    /// <summary>
    /// Whether the fleet was restored or recovered since an operator last allowed deletions. Both raise the Raft term by
    /// <see cref="QuorumRecovery.TermGap"/>, so the pause holds from the first moment, whichever version wrote the data.
    /// </summary>
    public static bool ArePaused(FleetData fleet, ulong term) =>
        term / QuorumRecovery.TermGap > fleet.Machines.Deletions.AllowedTerm / QuorumRecovery.TermGap
        && !InterimDecisions.IsAllowed(fleet, term);

    /// <summary>What was decided on the unknown server with this <see cref="UnknownServer.Key"/>.</summary>
    public static ServerDecision DecisionOn(FleetData fleet, string key) =>
        InterimDecisions.On(fleet, key) ?? fleet.Machines.Deletions.Unknown.GetValueOrDefault(key)?.Decision ?? ServerDecision.None;

    /// <summary>Why no automatic deletion may begin now, with the remedy; <c>null</c> when one may.</summary>
    public static string? WhyNot(FleetData fleet, ulong term, long nowUnixMs)
    {
        FleetDeletions deletions = fleet.Machines.Deletions;
        return ArePaused(fleet, term)
                ? "Automatic deletions are paused since a restore or recovery: 'nexaloak clouds allow-deletions' resumes them."
            : deletions.WithinHour(nowUnixMs).Count >= deletions.PerHour
                ? $"limits.deletionsPerHour allows {deletions.PerHour} automatic deletions: wait, or raise it with "
                    + $"'nexaloak clouds set FILE'."
            : null;
    }

    /// <summary>Whether a caller whose key no member has may have joined after the backup, and so must not be told to stop.</summary>
    public static bool MayBeYoungerThanState(FleetData fleet, ByteString key, ulong term) =>
        (ArePaused(fleet, term) || InterimDecisions.KeepsAny(fleet)
            || fleet.Machines.Deletions.Unknown.Values.Any(server => IsKeptOutside(fleet, server)))
        && !fleet.Machines.Deletions.RemovedKeys.Contains(key) && !InterimDecisions.IsRemoved(fleet, key);

    /// <summary>Whether a server is kept, and has not rejoined.</summary>
    private static bool IsKeptOutside(FleetData fleet, UnknownServer server) =>
        server.Decision == ServerDecision.Keep && fleet.NodeByAddress(server.Address) is null;

    /// <summary>
    /// The machines of a restored state, without any pending deletion. Lost voters, leaving members and unfinished orders may be
    /// in use by now: their records are dropped, which makes them unknown servers for the operator to decide on.
    /// </summary>
    public static FleetMachines AfterRestore(FleetData fleet)
    {
        FleetDeletions deletions = fleet.Machines.Deletions;
        IEnumerable<string> stale = deletions.Unknown.Values.Where(one => one.Decision != ServerDecision.Keep).Select(one => one.Key);
        FleetMachines empty = fleet.Machines with
        {
            Machines = FleetMachines.None.Machines,
            Costs = fleet.Machines.Costs.WithoutDeletions(),
            Closed = fleet.Machines.Closed.RemoveRange(InterimDecisions.PendingDeletions(fleet)),
            Deletions = deletions with { Unknown = deletions.Unknown.RemoveRange(stale) },
        };
        return fleet.Machines.Machines.Values
            .Where(machine => !machine.IsStanding
                || (machine.Stage != MachineStage.Deleting && MachineMembers.MemberOf(fleet, machine) is { } node
                    && !fleet.Server(node).IsLeaving))
            .Aggregate(empty, (all, machine) => all.With(machine.IsRequested ? machine with { Removes = false } : machine));
    }
}
