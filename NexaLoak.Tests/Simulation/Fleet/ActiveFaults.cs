namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The faults that currently affect a server, a cloud account or the whole world. Faults of one kind may overlap.</summary>
internal sealed class ActiveFaults
{
    private readonly List<(FaultKind Kind, Action End)> _active = [];

    public bool IsEmpty => _active.Count == 0;

    public bool Has(FaultKind kind)
    {
        foreach ((FaultKind active, _) in _active)
        {
            if (active == kind)
            {
                return true;
            }
        }

        return false;
    }

    /// <returns>An action that ends the fault, unless it was repaired before.</returns>
    public Action Begin(FaultKind kind, Action? onEnd = null)
    {
        _active.Add((kind, End));
        return End;

        void End()
        {
            if (_active.Remove((kind, End)))
            {
                onEnd?.Invoke();
            }
        }
    }

    /// <summary>Ends the faults of a kind before their time.</summary>
    public void Repair(FaultKind kind) => _active.FindAll(fault => fault.Kind == kind).ForEach(fault => fault.End());
}
