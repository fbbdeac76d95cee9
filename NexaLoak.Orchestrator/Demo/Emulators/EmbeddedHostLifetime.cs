namespace NexaLoak.Orchestrator.Demo.Emulators;

/// <summary>Leaves signals to the program around an embedded web application, which decides when that stops.</summary>
internal sealed class EmbeddedHostLifetime : IHostLifetime
{
    /// <inheritdoc/>
    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
