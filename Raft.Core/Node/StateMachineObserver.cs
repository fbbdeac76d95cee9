using Microsoft.Extensions.Logging;
using Raft.Core.Node.Rules;
using Raft.Core.StateMachine;
using Raft.Core.StateMachine.Shapes;

namespace Raft.Core.Node;

/// <summary>Logs and counts the problems of a node's typed state machine.</summary>
internal sealed partial class StateMachineObserver(
    NodeMetrics metrics,
    RuleCheck? rules,
    Func<bool> isStateTrusted,
    Func<Exception?> findWaitError,
    TimeProvider time,
    ILogger logger
) : IStateMachineObserver
{
    /// <summary>For each type of exception, so that a flood of bad commands neither slows the node nor hides another failure.</summary>
    private const int MaxLogsPerSecond = 10;

    private readonly Dictionary<Type, int> _recent = [];
    private long _recentSince;

    public bool IsStateTrusted => isStateTrusted();

    public void OnProblem(ShapeProblem problem) => LogProblem(logger, problem.PreventsRestore ? LogLevel.Error : LogLevel.Warning, problem);

    public void OnApplied(ulong index, Exception? failure)
    {
        if (failure is null)
        {
            return;
        }

        metrics.OnApplyFailed();
        rules?.OnApplyFailed(failure);
        if (time.GetElapsedTime(_recentSince) >= TimeSpan.FromSeconds(1))
        {
            _recent.Clear();
            _recentSince = time.GetTimestamp();
        }

        Type type = failure.GetType();
        if ((_recent[type] = _recent.GetValueOrDefault(type) + 1) <= MaxLogsPerSecond)
        {
            LogFailure(logger, index, type.Name, failure);
        }
    }

    public Exception? FindWaitError() => findWaitError();

    [LoggerMessage(Message = "{Problem}")]
    private static partial void LogProblem(ILogger logger, LogLevel level, ShapeProblem problem);

    [LoggerMessage(Level = LogLevel.Error, Message = "The command at index {Index} failed, because Apply threw {ExceptionType}")]
    private static partial void LogFailure(ILogger logger, ulong index, string exceptionType, Exception error);
}
