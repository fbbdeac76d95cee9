using Raft.Core.Node;
using Raft.Core.Sessions;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>Makes calls of every kind on any replica, and checks how they end.</summary>
internal sealed class NodeClients(NodeWorld world, NodeCluster cluster, NodeCalls calls)
{
    // Callers of a task that can be cancelled each continue on the thread that completes it.
    private readonly CancellationToken _token = new CancellationTokenSource().Token;

    /// <summary>Sessions of clients without a node, which outlive restarts and restores.</summary>
    private readonly List<(CommandLedger Ledger, SessionClient Session)> _idleSessions = [];

    private readonly NodeProcessClock _remoteClock = new(world, () => cluster.Mutant == NodeMutant.SequencesRepeat ? -world.Now : 0);

    /// <summary>No fault is in effect, so no outcome may be unknown.</summary>
    public bool IsCalm { get; set; }

    public void MakeCall()
    {
        NodeHost host = world.Pick(cluster.Hosts);
        if (host.Process is not { Clock.IsPaused: false, Replicas: { Count: > 0 } replicas } process)
        {
            return;
        }

        var target = new Target(process, world.Pick(replicas), HasState: !host.IsWitness);
        Task call = (world.Random.Below(10), target.Replica.Client) switch
        {
            (>= 5, _) when target.HasState => ReadAsync(target),
            (2 or 3, { } client) => SendCommandAsync(target, async command => (await client.ProposeAsync(command, _token), false)),
            (4, not null) => UseRemoteSessionAsync(target),
            _ => ForwardAsync(target),
        };
        calls.Track("a client's call", process, call);
    }

    /// <summary>Sends commands at once to each replica of a host.</summary>
    public void Burst(NodeHost host, int commands)
    {
        foreach (LedgerReplica replica in host.Process!.Replicas)
        {
            for (int i = 0; i < commands; i++)
            {
                calls.Track("a command", host.Process, ForwardAsync(new Target(host.Process, replica, HasState: !host.IsWitness)));
            }
        }
    }

    private static bool IsRefusal(Exception error) =>
        error is NotLeaderException or ProposalDroppedException or RaftStoppedException
            or SessionExpiredException { OutcomeUnknown: false };

    private Task ForwardAsync(Target target) =>
        SendCommandAsync(
            target,
            async command =>
            {
                bool hasSessions = cluster.Plan.HasSessions;
                byte[] bytes = hasSessions ? SessionCodec.Encode(SessionCommand.Plain(target.Process.Clock.GetUtcNow(), command)) : command;
                ProposalResult result = await target.Replica.Node.ForwardAsync(bytes);
                if (result.IsPendingLocally)
                {
                    world.Count(NodeOccurrence.CommandPendingLocally);
                }

                return (hasSessions ? SessionCodec.DecodeReply(result.Reply).Payload : result.Reply, !result.IsPendingLocally);
            }
        );

    private async Task UseRemoteSessionAsync(Target target)
    {
        (RunningNode process, LedgerReplica replica, _) = target;
        SessionClient[] idle = [.. _idleSessions.Where(known => known.Ledger == replica.Ledger).Select(static known => known.Session)];
        if (idle.Length == 0 || world.OneIn(3))
        {
            try
            {
                ProposalResult opened = await replica.Node.ForwardAsync(SessionClient.EncodeOpen(process.Clock));
                _idleSessions.Add((replica.Ledger, new SessionClient(opened.Reply, _remoteClock)));
                if (!process.HasEnded)
                {
                    replica.Ledger.OnSessionOpened(_idleSessions[^1].Session.Id);
                }
            }
            catch (Exception error) when (IsRefusal(error) || error is OutcomeUnknownException)
            {
                world.Count(NodeOccurrence.CommandRefused);
            }

            return;
        }

        SessionClient session = world.Pick(idle);
        _idleSessions.Remove((replica.Ledger, session));
        await SendCommandAsync(
            target,
            async command =>
            {
                SessionRequest request = await session.BeginAsync(command);
                byte[] bytes = session.Encode(request);
                SessionCodec.TryStamp(bytes, process.Clock.GetUtcNow());
                session.TryComplete(request, (await replica.Node.ForwardAsync(bytes)).Reply, out ReadOnlyMemory<byte> reply);
                _idleSessions.Add((replica.Ledger, session));
                return (reply, false);
            }
        );
    }

    private async Task SendCommandAsync(Target target, Func<byte[], Task<(ReadOnlyMemory<byte> Reply, bool IsAppliedLocally)>> send)
    {
        (RunningNode process, LedgerReplica replica, bool hasState) = target;
        ulong command = replica.Ledger.Issue();
        try
        {
            (ReadOnlyMemory<byte> reply, bool isAppliedLocally) = await send(replica.Machine.CreateCommand(command));
            world.Count(NodeOccurrence.CommandApplied);
            if (!process.HasEnded && replica.Ledger.OnAcknowledged(command, reply.Span) >= replica.Count && isAppliedLocally && hasState)
            {
                world.Violate("N3 true outcomes", $"node {process.Node.Id} acknowledged command {command} before it applied it");
            }
        }
        catch (Exception error) when (IsRefusal(error))
        {
            world.Count(error is SessionExpiredException ? NodeOccurrence.SessionExpired : NodeOccurrence.CommandRefused);
            replica.Ledger.OnRefused(command);
        }
        catch (Exception error) when (error is OutcomeUnknownException or SessionExpiredException)
        {
            world.Count(NodeOccurrence.CommandOutcomeUnknown);
            if (IsCalm && !process.HasEnded)
            {
                world.Violate("N8 known outcomes", $"without a fault, command {command} ended with: {error.Message}");
            }
        }
        catch (InvalidOperationException error)
        {
            world.Violate("N3 true outcomes", $"the session of command {command} belongs to another client too: {error.Message}");
        }
    }

    private async Task ReadAsync(Target target)
    {
        LedgerReplica replica = target.Replica;
        ReadConsistency consistency = world.OneIn(4)
            ? world.Pick([ReadConsistency.Leader, ReadConsistency.BoundedStale])
            : ReadConsistency.Linearizable;
        int required = replica.Ledger.AcknowledgedBy(world.Now - (consistency == ReadConsistency.BoundedStale ? NodePlan.MaxStaleness : 0));
        try
        {
            await replica.Node.ReadBarrierAsync(consistency);
            world.Count(NodeOccurrence.ReadServed);
            if (!target.Process.HasEnded)
            {
                replica.Ledger.OnRead(replica.Count, required);
            }
        }
        catch (Exception error) when (IsRefusal(error))
        {
            world.Count(NodeOccurrence.ReadRefused);
        }
    }

    /// <summary>Where a call is made. A witness forwards commands, but has no state to read.</summary>
    private sealed record Target(RunningNode Process, LedgerReplica Replica, bool HasState);
}
