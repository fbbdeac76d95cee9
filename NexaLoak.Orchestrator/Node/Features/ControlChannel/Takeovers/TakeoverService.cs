using System.Net;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features.ControlChannel.Exit;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Addresses;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Takeovers;

/// <summary>Decides whether this node may take over, and has its host do that. Thread-safe.</summary>
internal sealed partial class TakeoverService(
    TakeoverFence fence,
    IMemberHistories histories,
    FleetState state,
    NodeDescription self,
    Standing standing,
    IHostApplicationLifetime lifetime,
    ILogger<TakeoverService> logger
) : IStatusSource
{
    /// <inheritdoc/>
    public NodeView AddToView(NodeView own, FleetData fleet) =>
        own.IsFresh ? own : own with { SupersededBy = fence.Successor?.Name, MayTakeOverFrom = OtherVoter(fleet) };

    /// <summary>Reads the takeover record, and returns the answers of the servers that may lead without this one.</summary>
    public async Task<(KnownVoter Member, ReadHistoryReply History)[]> AskRivalsAsync(CancellationToken cancellationToken)
    {
        Task reading = fence.ReadRecordAsync(cancellationToken);
        (FleetData fleet, FleetNode[] rivals, TakeoverClaim? successor) = (state.View.Fleet, fence.Rivals, fence.Successor);

        // This node's own record is included: after a swap of addresses, a rival is there.
        IEnumerable<IPEndPoint> recorded = rivals
            .Concat(fleet.Nodes.Values.Where(node => node.Name == self.Name && rivals.Length > 0))
            .SelectMany(node => FleetEndpoints.Recorded(fleet, node));
        IPEndPoint[] ports =
        [
            .. (
                IPEndPoint.TryParse(successor?.FleetAddress ?? "", out IPEndPoint? claimed) ? recorded.Prepend(claimed) : recorded
            ).Distinct(),
        ];
        ReadHistoryReply?[] replies = await Task.WhenAll(ports.Select(port => histories.AskAsync(port, cancellationToken)));
        await reading;
        return
        [
            .. from answer in ports.Zip(replies, (port, reply) => (Port: port, Reply: reply))
            let id = answer.Reply?.RaftId
            let name = id is not null && id == successor?.RaftId ? successor!.Name : Array.Find(rivals, node => node.RaftId == id)?.Name
            where name is not null
            select (new KnownVoter(name, id!.Value, answer.Port), answer.Reply!),
        ];
    }

    /// <summary>Returns the name of the voter that a takeover would replace.</summary>
    /// <exception cref="OperatorException">This node must not take over.</exception>
    public async Task<string> CheckAsync(CancellationToken cancellationToken)
    {
        (KnownVoter Member, ReadHistoryReply History)[] answers = await AskRivalsAsync(cancellationToken);
        FleetData fleet = state.View.Fleet;
        if (fence.Successor is null && fleet.NodeByRaftId(fence.Unfenced.Status.Leader.Value) is { } leader)
        {
            throw new OperatorException($"{leader.Name} leads the fleet, so there is nothing to take over. See 'nexaloak status'.");
        }

        string voter = fence.Successor?.Name
            ?? OtherVoter(fleet)
            ?? throw new OperatorException(
                $"{self.Name} is not a standby, so it cannot take over. Start the voters that are down. "
                    + "If most of them are lost for good, see 'nexaloak help recover'."
            );
        if (answers.FirstOrDefault(one => one.History.Votes || one.History.HasLeader).Member is { } alive)
        {
            throw new OperatorException(
                $"{alive.Name} is still running, so a takeover would split the fleet. Run 'nexaloak doctor' on both servers. "
                    + $"To take over anyway, first run 'systemctl stop nexaloak' on {alive.Name}."
            );
        }

        return fleet.Nodes.GetValueOrDefault(self.Name) is { } node && KeyHolders.CanRead(fleet, node)
            ? voter
            : throw new OperatorException(
                $"{self.Name} cannot read the fleet's secrets. Start {voter}, or restore a backup with 'nexaloak backup restore'."
            );
    }

    /// <summary>Restarts the node as the only voter of a new epoch.</summary>
    public void Begin(string voter, string caller)
    {
        ulong epoch = 1 + (fence.Successor?.Epoch ?? TakeoverClaim.EpochOf(fence.Unfenced.Status.Term));
        LogTakingOver(voter, caller);
        (standing.TakeoverEpoch, standing.TakeoverAuthor, standing.WantsRestart) = (epoch, caller, true);
        lifetime.StopApplication();
    }

    // Both servers vote for a moment during a handover, and either can fail just then.
    private string? OtherVoter(FleetData fleet)
    {
        RaftStatus status = fence.Unfenced.Status;
        ClusterConfiguration members = status.Configuration;
        return
            Standbys.AreActive(fleet)
            && fleet.Membership.Voters.Contains(status.Id.Value)
            && members.Contains(status.Id)
            && members.Members.Where(id => id != status.Id && members.IsVoter(id)).ToArray() is [var other]
            ? fleet.NodeByRaftId(other.Value)?.Name
            : null;
    }

    [LoggerMessage(LogLevel.Warning, "Taking over from {Voter} at the request of {Caller}.")]
    private partial void LogTakingOver(string voter, string caller);
}
