using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Health;

/// <summary>A node as the leader sees it at one instant.</summary>
/// <param name="Node">The node, with the verdicts so far.</param>
/// <param name="Control">Whether the leader has heard it lately.</param>
/// <param name="SilentFor">Time since the leader heard it last, or since it began to lead; zero for the leader itself.</param>
/// <param name="Service">What a majority of the nodes that the leader hears says about its service port.</param>
internal sealed record NodeSighting(FleetNode Node, ControlState Control, TimeSpan SilentFor, ServiceState Service)
{
    /// <summary>Whether its checks show that it does not serve its users, even if its port answers.</summary>
    public bool HasFault { get; init; }

    /// <summary>Whether its port answers, and its checks show no fault.</summary>
    public bool IsServing => Service == ServiceState.Up && !HasFault;

    /// <summary>Heard, and serving.</summary>
    public bool IsWell => Control == ControlState.Reachable && Service == ServiceState.Up;
}
