namespace NexaLoak.Orchestrator.Features.Vpn.Planning;

/// <summary>Passes other controllers' requests to <see cref="VpnConfigController"/>, which alone changes the engine. Thread-safe.</summary>
internal sealed class PlannerInbox
{
    private readonly Lock _lock = new();
    private PendingRequests _pending = new();
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The requests, and a task that completes when they change.</summary>
    public (PendingRequests Pending, Task Changed) Read()
    {
        lock (_lock)
        {
            return (_pending, _changed.Task);
        }
    }

    /// <summary>Adds or removes a request.</summary>
    public void Update(Func<PendingRequests, PendingRequests> update)
    {
        lock (_lock)
        {
            PendingRequests next = update(_pending);
            if (next != _pending)
            {
                _changed.SetResult();
                (_pending, _changed) = (next, new(TaskCreationOptions.RunContinuationsAsynchronously));
            }
        }
    }
}
