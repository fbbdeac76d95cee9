using NexaLoak.Orchestrator.Features.Membership.Leadership;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Events;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>One server's access to the <see cref="ReplicatedLog"/>.</summary>
internal sealed class SimulatedRaft(World world, Server server) : IRaft
{
    public NodeId Id => new(server.RaftId);

    public RaftStatus Status => server.Fork?.Status ?? Log.StatusOf(server);

    public Task Completion => throw new NotSupportedException();

    public CancellationToken LeadershipToken => throw new NotSupportedException();

    private ReplicatedLog Log => world.Log;

    public IAsyncEnumerable<RaftEvent> WatchAsync(CancellationToken cancellationToken = default) => throw new NotSupportedException();

    public ValueTask<ProposalResult> ProposeAsync(ReadOnlyMemory<byte> command, CancellationToken cancellationToken = default)
    {
        if (server.Fork is { Leads: true } fork)
        {
            return ValueTask.FromResult(fork.Commit(command));
        }

        Require(Log.Leader == server);
        if (Log.ProposalsUntilDeath == 0 || --Log.ProposalsUntilDeath > 0)
        {
            return ValueTask.FromResult(Log.Commit(command));
        }

        if (world.Random.Next(2) == 0)
        {
            Log.Commit(command);
        }

        world.Disturb($"{server.Name} loses the leadership during {Command.Parser.ParseFrom(command.Span).KindCase}");
        Log.Depose();
        throw new OutcomeUnknownException("The leadership has ended.");
    }

    public ValueTask<ProposalResult> ForwardAsync(ReadOnlyMemory<byte> command, CancellationToken cancellationToken = default)
    {
        if (server.Fork is { Leads: true } fork)
        {
            return ValueTask.FromResult(fork.Commit(command));
        }

        Require(server.IsConnected);
        ProposalResult result = Log.Commit(command);
        server.Receive();
        return ValueTask.FromResult(result);
    }

    /// <summary>An exit node's report goes through a voter, which wraps it and stamps it with its own time.</summary>
    public bool TryForward(ReadOnlyMemory<byte> command)
    {
        if (server.Fork is { Leads: true } fork)
        {
            fork.Commit(command);
            return true;
        }

        if (!server.IsConnected)
        {
            return false;
        }

        if (Log.Voters.Contains(server))
        {
            Log.Commit(command);
        }
        else if (CommandTable.Forward(world.Fleet, server.Name, Command.Parser.ParseFrom(command.Span)) is { } report)
        {
            Server[] voters = [.. Log.Voters.Where(voter => voter.IsConnected)];
            voters[server.Number % voters.Length].Process!.Proposer.TryForward(report);
        }

        return true;
    }

    public ValueTask ReadBarrierAsync(ReadConsistency consistency, CancellationToken cancellationToken = default)
    {
        if (server.Fork is { Leads: true })
        {
            return ValueTask.CompletedTask;
        }

        Require(consistency == ReadConsistency.Leader ? Log.Leader == server : server.IsConnected);
        server.Receive();
        return ValueTask.CompletedTask;
    }

    public ValueTask TransferLeadershipAsync(NodeId target = default, CancellationToken cancellationToken = default)
    {
        Require(Log.Leader == server);
        Log.Depose(
            Log.Electors.FirstOrDefault(voter => voter != server && voter.IsConnected && (target.IsNone || voter.RaftId == target.Value))
                ?? throw new LeadershipTransferException("No such voter answers.")
        );
        world.Seen.Add(nameof(LeadershipTransfer));
        return ValueTask.CompletedTask;
    }

    public ValueTask<ClusterConfiguration> ChangeMembershipAsync(
        ConfigurationChange change,
        ulong? expectedIndex,
        CancellationToken cancellationToken
    )
    {
        Require(Log.Leader == server);
        List<Server> voters = [.. Log.Voters];
        Server? standby = Log.Standby;
        foreach (ConfigurationOperation operation in change.Operations)
        {
            Server? member = voters.Find(voter => voter.RaftId == operation.Id.Value);
            voters.RemoveAll(voter => voter == member);
            standby = standby == member ? null : standby;
            if (operation.Kind != ConfigurationOperationKind.Remove)
            {
                bool isLearner = operation.Kind == ConfigurationOperationKind.AddLearner;
                voters.Add(
                    (isLearner ? member : null)
                        ?? world.Servers.Find(other => other.RaftId == operation.Id.Value && other.IsConnected)
                        ?? throw new MembershipChangeException(default, "The new member does not catch up.")
                );
                standby = isLearner ? voters[^1] : standby;
            }
        }

        Log.SetVoters(voters, standby);
        return ValueTask.FromResult(Log.Configuration);
    }

    private static void Require(bool holds)
    {
        if (!holds)
        {
            throw new NotLeaderException(NodeId.None);
        }
    }
}
