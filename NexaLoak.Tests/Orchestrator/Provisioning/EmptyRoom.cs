using NexaLoak.Orchestrator.Demo.Emulators.Clouds;

namespace NexaLoak.Tests.Orchestrator.Provisioning;

/// <summary>Servers that are nothing but entries in their provider's list.</summary>
internal sealed class EmptyRoom : IMachineRoom
{
    public Task<IAsyncDisposable> StartAsync(EmulatedMachine machine, CancellationToken cancellationToken) => Task.FromResult<IAsyncDisposable>(new MemoryStream());
}
