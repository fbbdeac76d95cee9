using Raft.Core.StateMachine;
using Raft.Core.StateMachine.Shapes;

namespace Raft.Testing.Cluster;

/// <summary>Collects what a typed state machine reports. Each seed attaches one instance, which sees each command once.</summary>
internal sealed class CommandOutcomes : IStateMachineObserver
{
    private readonly SortedSet<string> _warnings = new(StringComparer.Ordinal);
    private readonly OrderedDictionary<(Type, string?), Exception> _exceptions = [];
    private long _failed;
    private bool _hasSucceeded;
    private Exception? _latest;

    public void Observe(object machine) => IStateMachineWrapper.Find<IObservedStateMachine>(machine)?.Attach(this);

    public void OnProblem(ShapeProblem problem)
    {
        lock (_warnings)
        {
            _warnings.Add($"{problem}");
        }
    }

    public void OnApplied(ulong index, Exception? failure)
    {
        _hasSucceeded |= failure is null;
        _latest = failure;
        if (failure is not null)
        {
            _failed++;
            _exceptions.TryAdd((failure.GetType(), failure.StackTrace), failure);
        }
    }

    /// <summary>What the last command threw. A further call returns <c>null</c>, because sessions answer some entries themselves.</summary>
    public Exception? TakeFailure() => Interlocked.Exchange(ref _latest, null);

    public Exception? FindWaitError() => null;

    /// <exception cref="SimulationFailedException">Every command failed.</exception>
    public SimulationReport AddTo(SimulationReport report, int firstSeed)
    {
        if (!_hasSucceeded && _exceptions.Values.FirstOrDefault() is { } first)
        {
            string message = $"No command succeeded. Apply threw on all {_failed}, first {first.GetType().Name}: {first.Message}";
            throw new SimulationFailedException(new Defect(SimulationFailureKind.UnhandledException, message, first), firstSeed);
        }

        foreach (string warning in _warnings)
        {
            Console.Error.WriteLine(warning);
        }

        return report with
        {
            FailedCommands = _failed,
            Exceptions = [.. _exceptions.Values],
            Warnings = [.. report.Warnings, .. _warnings],
        };
    }
}
