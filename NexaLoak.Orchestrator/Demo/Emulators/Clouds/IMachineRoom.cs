namespace NexaLoak.Orchestrator.Demo.Emulators.Clouds;

/// <summary>Runs the servers that emulated providers rent out.</summary>
internal interface IMachineRoom
{
    /// <summary>Starts a server. Disposing what comes back is to pull its plug, for good.</summary>
    Task<IAsyncDisposable> StartAsync(EmulatedMachine machine, CancellationToken cancellationToken);
}
