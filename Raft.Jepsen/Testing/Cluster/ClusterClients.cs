using Raft.Core.Consensus;
using Raft.Core.Node;
using Raft.Core.Sessions;
using Raft.Jepsen.Simulation.Nodes;

namespace Raft.Testing.Cluster;

/// <summary>
/// Sends overlapping commands and linearizable reads to every node. Checks that the log order is a linearization: each call takes effect
/// after every call that ended before it began, and returns what belongs to that position.
/// </summary>
internal sealed class ClusterClients(NodeWorld world, ReplicaLedger ledger, SimulationPlan plan, int seed)
{
    private readonly Random _random = new(seed);
    private readonly List<Task> _calls = [];
    private readonly ClientSession? _session = ledger.Machine.UseSessions ? new(world) : null;

    /// <summary>Updated nodes have their own session, so that no older node repeats one of their commands.</summary>
    private readonly ClientSession? _updatedSession = ledger.Machine.UseSessions ? new(world) : null;

    /// <summary>The highest position that a completed call has seen.</summary>
    private int _seen;

    public long Acknowledged { get; private set; }

    public long Reads { get; private set; }

    /// <summary>Why the last unsuccessful call failed.</summary>
    public string? LastError { get; private set; }

    public void MakeCall(ReplicaProcess process) => _calls.Add(world.OneIn(3) ? ReadAsync(process) : ProposeAsync(process));

    /// <summary>Rethrows what a call did not expect.</summary>
    public void Check()
    {
        _calls.Find(static call => call.IsFaulted)?.GetAwaiter().GetResult();
        _calls.RemoveAll(static call => call.IsCompleted);
    }

    private static bool IsExpected(Exception error) =>
        error is NotLeaderException or ProposalDroppedException or RaftStoppedException or OutcomeUnknownException;

    private byte[] Generate(Func<Random, byte[]> generate) =>
        DefectException.Guard<byte[]>("The command generator", () =>
            [.. generate(_random) ?? throw new InvalidOperationException("It returned null.")]
        );

    /// <summary>A payload of the log, without the leader's time.</summary>
    private byte[] AsSent(byte[] payload) => _session is null ? payload : SessionGate.WithTime(payload, 0);

    private async Task ProposeAsync(ReplicaProcess process)
    {
        (ClientSession? session, Func<Random, byte[]> generate) = process.Replica.Replica.IsUpdate
            ? (_updatedSession, plan.Command)
            : (_session, plan.Previous?.Command ?? plan.Command);
        byte[] command = session?.Next(() => Generate(generate)) ?? Generate(generate);
        int before = _seen;
        try
        {
            ProposalResult result = await process.Node.ForwardAsync(command);
            int position = ledger.PositionOf(result.Index);
            if (
                position <= before
                || !AsSent(ledger.Commands[position - 1].Payload).SequenceEqual(command)
                || (ledger.Expected(position).Reply is { } reply && !ledger.Machine.Unwrap(result.Reply).AsSpan().SequenceEqual(reply))
            )
            {
                Fail($"Node {process.Node.Id} acknowledged a command with log index {result.Index}, or a reply, that is not its own.");
            }

            _seen = Math.Max(_seen, position);
            Acknowledged += session is null || session.Accept(result.Reply) ? 1 : 0;
        }
        catch (ProposalDroppedException error) when (error.Reason == ProposalStatus.TooLarge)
        {
            ledger.Fail(new Defect(SimulationFailureKind.NoProgress, $"A generated command cannot be committed. {error.Message}"));
        }
        catch (Exception error) when (IsExpected(error))
        {
            LastError = error.Message;
        }
    }

    private async Task ReadAsync(ReplicaProcess process)
    {
        int before = _seen;
        try
        {
            await process.Node.ReadBarrierAsync(ReadConsistency.Linearizable);
        }
        catch (Exception error) when (IsExpected(error))
        {
            LastError ??= error.Message;
            return;
        }

        if (process.HasEnded)
        {
            return;
        }

        process.Replica.Verify();
        if (process.Replica.Position < before)
        {
            Fail($"A read on node {process.Node.Id} missed {ledger.Commands[before - 1]}, which an earlier call had seen.");
        }

        (_seen, Reads) = (Math.Max(_seen, process.Replica.Position), Reads + 1);
    }

    private void Fail(string message) => ledger.Fail(new Defect(SimulationFailureKind.NotLinearizable, message));
}
