using Microsoft.Extensions.Logging;
using Raft.Core.Node.Scheduling;
using Raft.Core.StateMachine;
using Raft.Core.StateMachine.Members;

namespace Raft.Core.Node.Checksums;

/// <summary>Computes the checksums of a state machine. Create it while the state machine is empty.</summary>
internal sealed partial class StateProbe
{
    private readonly IStateChecksum _machine;
    private readonly NodeScheduler _scheduler;
    private readonly ILogger _logger;
    private readonly ulong _code;
    private bool _hasWarned;

    public StateProbe(IStateChecksum machine, int version, NodeScheduler scheduler, ILogger logger)
    {
        (_machine, _scheduler, _logger) = (machine, scheduler, logger);
        Typed = (machine as IImmutableState)?.CreateChecksums();
        Format = (ushort)(version - 1) | (Typed is null ? 0 : JsonChecksum.Format);
        _code = ProgramIdentity.OfCode(machine, version);
        (ConfiguredProgram, Unordered) = (ProgramIdentity.WithSettings(_code, machine), new(logger));
    }

    /// <summary>The <see cref="ProgramIdentity"/> with this node's settings.</summary>
    public ulong ConfiguredProgram { get; }

    public UnorderedMembers Unordered { get; }

    /// <inheritdoc cref="StateChecksum.Format"/>
    public ulong Format { get; }

    /// <summary><c>null</c> unless the state machine is typed.</summary>
    public TypedChecksums? Typed { get; }

    /// <summary>Call it between two commands. Returns <c>null</c> after a failure, which is logged.</summary>
    /// <param name="index">The last entry that was applied.</param>
    /// <param name="inBackground">A typed state machine may apply further commands as soon as this call has returned.</param>
    /// <param name="stop">Cancels the computation.</param>
    public async Task<StateChecksum?> ComputeAsync(ulong index, bool inBackground, CancellationToken stop)
    {
        try
        {
            if (Typed is null)
            {
                return new(Format, await _machine.ComputeChecksumAsync(stop).ConfigureAwait(false));
            }

            object state = Typed.State;
            if (inBackground && !Typed.IsMutable)
            {
                await _scheduler.SwitchTo(NodeWork.Snapshot);
            }

            StateChecksum checksum = Typed.Compute(state, Format, stop);
            if (Typed.OmittedValueError is { } cause && !Interlocked.Exchange(ref _hasWarned, true))
            {
                LogOmittedValuesUnchecked(cause);
            }

            return checksum with
            {
                Program = _code,
                Unordered = Unordered.Paths,
            };
        }
        catch (Exception error) when (error is not OperationCanceledException || !stop.IsCancellationRequested)
        {
            LogFailed(index, error);
            return null;
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "The state machine could not compute its checksum at index {Index}")]
    private partial void LogFailed(ulong index, Exception error);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "A default value that the state's JSON omits cannot be written, so the restart check covers no omitted value. "
            + "Make that member nullable"
    )]
    private partial void LogOmittedValuesUnchecked(Exception cause);
}
