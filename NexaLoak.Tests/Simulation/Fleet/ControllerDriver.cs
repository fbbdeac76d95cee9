using NexaLoak.Orchestrator.Features;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>Takes the place of a controller's own loop: starts at most one pass in each step, when its trigger is due.</summary>
internal sealed class ControllerDriver(World world, Controller controller)
{
    private (Trigger Trigger, CancellationTokenSource End)? _run;
    private Task? _pass;
    private TimeSpan _dueAt;
    private object? _seen;

    public void Step(ulong term)
    {
        Observe();
        if (_pass is not null || controller.IsComplete)
        {
            return;
        }

        (Trigger trigger, CancellationTokenSource end) = _run ??= BeginRun();
        if (TryBeginPass(trigger))
        {
            _pass = controller is LeaderController leader
                ? Internals.ReconcileAsync(leader, term, end.Token)
                : Internals.ReconcileAsync(controller, end.Token);
            Observe();
        }
    }

    public void StepDown(ulong term)
    {
        EndRun();
        Internals.SetComplete(controller, false);
        Internals.OnLost((LeaderController)controller, term);
    }

    private (Trigger, CancellationTokenSource) BeginRun()
    {
        Internals.BeginRun(controller);
        _dueAt = world.Now;
        return (Internals.TriggerOf(controller), new CancellationTokenSource());
    }

    private bool TryBeginPass(Trigger trigger)
    {
        var change = Internals.ChangeOf(trigger);
        object? part = change?.Part(change.Value.State.View.Fleet);
        if (
            (world.Now < _dueAt && ReferenceEquals(part, _seen))
            || (Internals.ConditionOf(trigger) is var (state, holds) && !holds(state.View.Fleet))
        )
        {
            return false;
        }

        TimeSpan wait = Internals.PeriodOf(trigger) ?? change?.Timeout ?? TimeSpan.Zero;
        (_seen, _dueAt) = (part, wait == Timeout.InfiniteTimeSpan ? TimeSpan.MaxValue : world.Now + wait);
        return true;
    }

    /// <summary>An exception that would degrade the controller ends the simulation.</summary>
    private void Observe()
    {
        if (_pass is not { IsCompleted: true } pass)
        {
            return;
        }

        _pass = null;
        try
        {
            pass.Finish();
            Internals.ThrowTaskFailures(controller);
        }
        catch (Exception error) when (Internals.DelayAfterInterruption(controller, error) is not null)
        {
            world.Note($"{controller.Name} is interrupted: {error.Message}");
            world.Change();
            EndRun();
        }
    }

    private void EndRun()
    {
        if (_run is not (_, var end))
        {
            return;
        }

        world.Thread.Cancel(end, _pass ?? Task.CompletedTask, () => Internals.EndRunAsync(controller));
        end.Dispose();
        _run = null;
        _pass = _pass is { IsFaulted: true } ? _pass : null;
        Observe();
    }
}
