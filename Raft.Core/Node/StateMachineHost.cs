using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;
using Raft.Core.Log;
using Raft.Core.Node.Snapshots;
using Raft.Core.StateMachine;
using Raft.Core.Storage;

namespace Raft.Core.Node;

/// <summary>
/// Calls the application's state machine. It catches exceptions that the node can survive, and logs the failed step for the others. Used by
/// the thread that applies commands.
/// </summary>
internal sealed partial class StateMachineHost(IStateMachine machine, IRaftStorage storage, Action<Exception> onSnapshotAbandoned, ILogger logger)
{
    private readonly ILogger _logger = logger;

    /// <summary>Whether the state machine supports snapshots.</summary>
    public bool CanSave => machine is ISnapshotStateMachine;

    /// <summary>Applies a command. An exception stops the node.</summary>
    public ReadOnlyMemory<byte> Apply(in Entry entry)
    {
        try
        {
            return machine.Apply(entry);
        }
        catch (Exception error) when (IsOutOfMemory(error))
        {
            LogOutOfMemory(_logger, entry.Index);
            throw;
        }
        catch (Exception error)
        {
            LogCommandFailed(entry.Index, entry.Term, error.Message);
            throw;
        }
    }

    /// <summary>Captures the state if the state machine supports snapshots. A failure only skips that snapshot.</summary>
    public bool TryCapture([NotNullWhen(true)] out IStateMachineSnapshot? captured)
    {
        captured = null;
        if (machine is not ISnapshotStateMachine snapshots)
        {
            return false;
        }

        try
        {
            captured = snapshots.Capture() ?? throw new InvalidOperationException($"{nameof(ISnapshotStateMachine.Capture)} returned null.");
        }
#pragma warning disable CA1031 // Whatever it throws: the state is there, and the snapshot before is still good.
        catch (Exception error)
#pragma warning restore CA1031
        {
            onSnapshotAbandoned(error);
        }

        return captured is not null;
    }

    /// <summary>
    /// Restores the state. The content is read to its end, so that its checksum is verified before any later entry is applied. An exception
    /// stops the node.
    /// </summary>
    public void Restore(SnapshotMetadata snapshot)
    {
        ISnapshotStateMachine restored = machine as ISnapshotStateMachine ?? throw new InvalidOperationException(
            $"The node needs the snapshot at {snapshot.Id}, and its state machine is not an {nameof(ISnapshotStateMachine)}.");
        try
        {
            using Stream content = storage.OpenSnapshot(snapshot);
            using var input = new SnapshotInput(content);
            input.ReadVersion(snapshot);
            restored.Restore(input);
            input.ReadRest();
        }
        catch (Exception error) when (IsOutOfMemory(error))
        {
            LogOutOfMemory(_logger, snapshot.Id.Index);
            throw;
        }
        catch (Exception error)
        {
            LogRestoreFailed(_logger, snapshot.Id.Index, snapshot.Id.Term, snapshot.Size, error.Message);
            throw;
        }
    }

    internal static bool IsOutOfMemory(Exception? error) =>
        error is OutOfMemoryException || (error is not null && IsOutOfMemory(error.InnerException));

    [LoggerMessage(
        Level = LogLevel.Critical,
        Message = "The state machine ran out of memory at index {Index}. The node stops, and has lost no data. Raise its memory limit to"
            + " three times what its state takes plus 200 MiB, and restart it. The other nodes need the same limit."
            + " Raft:VerifyBackup measures the state in a backup")]
    internal static partial void LogOutOfMemory(ILogger logger, ulong index);

    [LoggerMessage(
        Level = LogLevel.Critical,
        Message = "The state machine threw on the command at index {Index} of term {Term} ({Reason}). The node stops, and does so at each start until the state machine"
            + " handles that command. If the data was written with sessions, enable them again. If the command is from a newer version,"
            + " start that version. If only updated nodes fail, roll them back."
            + " Otherwise it has a bug. Fix it in the same way on all nodes, and restart them")]
    private partial void LogCommandFailed(ulong index, ulong term, string reason);

    [LoggerMessage(
        Level = LogLevel.Critical,
        Message = "The state machine could not be restored from the snapshot at index {Index} of term {Term}, of {Size} bytes ({Reason}). The node stops. If the snapshot"
            + " is damaged, rebuild this node from the leader. Otherwise, start a version that can read it, with sessions if it was"
            + " written with them")]
    internal static partial void LogRestoreFailed(ILogger logger, ulong index, ulong term, long size, string reason);
}
