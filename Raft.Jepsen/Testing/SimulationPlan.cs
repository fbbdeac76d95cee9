using Raft.Testing.Cluster;
using Raft.Testing.Replicas;

namespace Raft.Testing;

/// <summary>The validated settings of a <see cref="ClusterSimulation{TMachine}"/>. The duration is in microseconds.</summary>
internal sealed record SimulationPlan(
    MachineDefinition Machine,
    Func<Random, byte[]> Command,
    Func<ReplicaContext, ISequentialModel>? Model,
    int Nodes,
    long Duration,
    bool UseChildProcesses,
    Action<string>? Log
)
{
    /// <summary>The version that the cluster starts with, and its commands; <c>null</c> without an update.</summary>
    public (MachineDefinition Machine, Func<Random, byte[]> Command)? Previous { get; init; }

    public CommandOutcomes Outcomes { get; } = new();
}
