using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Api.Pipeline;

/// <summary>Changes records of the replicated state without undoing other changes, also on a voter that lags. Thread-safe.</summary>
internal sealed class FleetUpdates(IRaft raft, FleetState state, FleetRequests requests, TimeProvider time) : IDisposable
{
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly SemaphoreSlim _wholeRecordWriter = new(1);

    /// <summary>A linearizable read: the state with every change that any server has acknowledged so far.</summary>
    /// <exception cref="OperatorException">No leader confirmed it in time.</exception>
    public async Task<FleetData> ReadAsync(CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(ReadTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        try
        {
            while (true)
            {
                try
                {
                    await raft.ReadBarrierAsync(ReadConsistency.Linearizable, either.Token).ConfigureAwait(false);
                    return requests.Fleet;
                }
                catch (Exception error) when (error is NotLeaderException or ProposalDroppedException)
                {
                    await Task.Delay(RetryDelay, time, either.Token).ConfigureAwait(false);
                }
            }
        }
        catch (OperationCanceledException error) when (!cancellationToken.IsCancellationRequested)
        {
            throw new OperatorException(FleetRequests.NoLeader, error) { Error = ApiError.NoLeader };
        }
    }

    /// <summary>Waits briefly until this replica has every acknowledged change; false when no leader confirms that.</summary>
    public async Task<bool> TryCatchUpAsync(CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(CatchUpTimeout);
        try
        {
            await ReadAsync(timeout.Token).ConfigureAwait(false);
            return true;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }

    /// <summary>Replicates a patch, or a command that adds or removes a record which patches change.</summary>
    /// <param name="command">The command.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="OperatorException">It was refused, or no leader took it in time.</exception>
    public async Task SendAsync(Command command, CancellationToken cancellationToken)
    {
        if (CommandKinds.IsAgreed(state.View.Fleet, Command.KindOneofCase.PatchUser))
        {
            await requests.SendAsync(command, cancellationToken).ConfigureAwait(false);
            return;
        }

        // Before 'upgrade finish' the log takes whole records only. This server then makes one change at a time, on a fresh read.
        await _wholeRecordWriter.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            FleetData fleet = await ReadAsync(cancellationToken).ConfigureAwait(false);
            Command supported = CommandKinds.IsAgreed(fleet, command.KindCase) ? command : ToWholeRecord(command, fleet);

            // A caller that disconnects must not let the next change overtake this one. The call has its own timeout.
            await requests.SendAsync(supported, CancellationToken.None).ConfigureAwait(false);
        }
        finally
        {
            _wholeRecordWriter.Release();
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _wholeRecordWriter.Dispose();

    private Command ToWholeRecord(Command command, FleetData fleet) => command.KindCase switch
    {
        Command.KindOneofCase.PatchUser => new Command
        {
            SaveUsers = Patches.Expand(fleet, command.PatchUser, time.GetUtcNow().ToUnixTimeMilliseconds())
                ?? throw OperatorException.NotFound(UserCommands.NoUser(command.PatchUser.Name)),
        },
        Command.KindOneofCase.PatchPool => new Command { SavePool = Patches.Expand(fleet, command.PatchPool) },
        _ => command,
    };
}
