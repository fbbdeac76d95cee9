using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Consensus;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Health;

/// <summary>Decides which nodes crashed, from the replicated reports and the leader's view of its peers.</summary>
internal static class CrashDetector
{
    private const int GraceFactor = 2;
    private const long FirstStartMs = 30_000;

    /// <summary>How the leader sees every registered node. Empty unless <paramref name="status"/> is a leader's.</summary>
    /// <param name="fleet">The state.</param>
    /// <param name="status">The node's view of its peers.</param>
    /// <param name="options">The times that matter.</param>
    /// <param name="contacts">When the leader last had contact with each server.</param>
    public static IReadOnlyList<NodeSighting> Look(FleetData fleet, RaftStatus status, HealthOptions options, Contacts contacts)
    {
        if (status.Role != Role.Leader)
        {
            return [];
        }

        // What was said to an earlier leader may be over. Every observer says it again in each term, as soon as the fleet keeps the term.
        ulong sinceTerm = CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ReportServices) ? status.Term : 0;
        return
        [
            .. fleet.Nodes.Values.Select(node => new NodeSighting(
                node, Control(node), SilentFor(node), ServiceElectorate.Judge(fleet, node.Name, IsLive, sinceTerm))
            {
                HasFault = fleet.ChecksOf(node.Name).Fault is not null,
            }),
        ];

        // A node that a new leader has not heard yet has a vote that is missing: else the first ones to report would be the majority.
        bool IsLive(FleetNode node) => Control(node) != ControlState.Unreachable;

        TimeSpan SilentFor(FleetNode node) => node.RaftId == status.Id.Value ? TimeSpan.Zero : Heard(node) ?? status.LeadingFor;

        TimeSpan? Heard(FleetNode node) => contacts.Since(node.RaftId, status);

        ControlState Control(FleetNode node)
        {
            if (node.RaftId == status.Id.Value)
            {
                return ControlState.Reachable;
            }

            if (SilentFor(node) >= options.ContactTimeout)
            {
                return ControlState.Unreachable;
            }

            return Heard(node) is null ? ControlState.Unknown : ControlState.Reachable;
        }
    }

    /// <summary>True while a new leader must not judge anybody by silence: it has no history to go by yet.</summary>
    public static bool InGrace(RaftStatus status, HealthOptions options) => status.LeadingFor < GraceFactor * options.ContactTimeout;

    /// <summary>True while a server that has just joined may still be silent: it registers before its node starts.</summary>
    public static bool IsStarting(FleetNode node, long nowUnixMs) =>
        node is { RaftAddress.Length: > 0, Control: ControlState.Unknown } && Math.Abs(nowUnixMs - node.RegisteredUnixMs) < FirstStartMs;

    /// <summary>The verdict on a node, or <c>null</c> when it stands as it is.</summary>
    /// <param name="sighting">The node as the leader sees it.</param>
    /// <param name="inGrace">Whether silence may not be held against it.</param>
    /// <param name="wellFor">How long <see cref="NodeSighting.IsWell"/> has held without a break.</param>
    /// <param name="options">The times that matter.</param>
    public static JudgeNode? Judge(NodeSighting sighting, bool inGrace, TimeSpan wellFor, HealthOptions options)
    {
        FleetNode node = sighting.Node;
        bool silent = sighting.Control == ControlState.Unreachable && !inGrace;
        ControlState control = silent || sighting.Control == ControlState.Reachable ? sighting.Control : node.Control;
        NodeHealth health = node.Health;
        if (silent && sighting.Service == ServiceState.Down)
        {
            health = NodeHealth.Crashed;
        }
        else if (sighting.IsWell && (health == NodeHealth.Unknown || wellFor >= options.RecoveryTime))
        {
            health = NodeHealth.Healthy;
        }

        return health == node.Health && control == node.Control ? null : new JudgeNode { Name = node.Name, Control = control, Health = health };
    }
}
