using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Vpn;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Api;

/// <summary>Answers many who ask the same at the same time with the same bytes: they are made anew when something has changed, and ten times a second. Thread-safe.</summary>
internal sealed class StatusCache(StatusReader reader, IRaft raft, FleetState state, IVpnReporter vpn, OwnSightings sightings, TimeProvider time)
{
    private static readonly TimeSpan Age = TimeSpan.FromMilliseconds(100);

    private Answer? _status;
    private Answer? _nodes;

    /// <summary>Answers with the node's status.</summary>
    public IResult Status() => Find(ref _status, reader.Read, ApiJson.Default.NodeStatus);

    /// <summary>Answers with the fleet's nodes.</summary>
    public IResult Nodes() => Find(ref _nodes, reader.ReadNodes, ApiJson.Default.IReadOnlyListFleetNodeStatus);

    private IResult Find<T>(ref Answer? known, Func<T> read, JsonTypeInfo<T> type)
    {
        Answer? last = Volatile.Read(ref known);
        RaftStatus status = raft.Status;
        var basis = new Basis(state.View, status.Role, status.Term, status.Leader, status.CommitIndex, status.IsReady, status.Failure, vpn.Report, sightings.Newest);
        if (last is null || last.Basis != basis || time.GetElapsedTime(last.Made) > Age)
        {
            last = new Answer(basis, time.GetTimestamp(), JsonSerializer.SerializeToUtf8Bytes(read(), type));
            Volatile.Write(ref known, last);
        }

        return Results.Bytes(last.Json, "application/json; charset=utf-8");
    }

    private sealed record Answer(Basis Basis, long Made, byte[] Json);

    // Whatever the answers are made of that changes at once and not by the clock.
    private sealed record Basis(
        FleetView View, Raft.Core.Consensus.Role Role, ulong Term, NodeId Leader, ulong Committed, bool IsReady, Exception? Failure, VpnReport Vpn, IReadOnlyDictionary<string, ServiceReport> Sightings);
}
