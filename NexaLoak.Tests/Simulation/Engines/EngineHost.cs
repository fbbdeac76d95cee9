using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Running;

namespace NexaLoak.Tests.Simulation.Engines;

/// <summary>Takes the place of <see cref="DataPlaneHost"/>, and checks that each restart is needed.</summary>
internal sealed class EngineHost(Timeline timeline, Machine machine, EngineShelf engines) : IServiceHost
{
    private static readonly TimeSpan StopTime = TimeSpan.FromMilliseconds(300);

    // Until then, the node cannot know whether the process has read a config that was replaced during its launch.
    private static readonly TimeSpan ReadTime = TimeSpan.FromSeconds(1);

    public string File { get; } = Path.Combine(machine.Folder, DataPlaneHost.FileName);

    public void Adopt()
    {
        if (machine.Process is { IsAlive: true } process && process.Config == ConfigFile.Read(File))
        {
            engines.Adopt(process.Engine);
        }
        else
        {
            Kill();
        }
    }

    public Task ConfigureAsync(Action<Stream> configuration, CancellationToken cancellationToken)
    {
        machine.RequireDiskSpace();
        PrivateFile.Replace(File, configuration);
        return Task.CompletedTask;
    }

    public Task<bool> IsRunningAsync(CancellationToken cancellationToken) => Task.FromResult(machine.Process is { IsAlive: true });

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        Engine engine = await engines.TakeAsync(File, cancellationToken);
        if (
            machine.Process is { IsAlive: true, IsHung: false, CannotListen: false } old
            && old.Age >= ReadTime
            && old.Config == ConfigFile.Read(File)
            && old.Engine.Name == engine.Name
        )
        {
            timeline.Require(
                machine.RequestedRestarts-- > 0,
                $"A {(old.IsStarting ? "starting" : "working")} engine restarts without a need"
            );
        }

        await StopAsync(cancellationToken);
        machine.Process = new EngineProcess(timeline, engine, File, machine.StartupTime);
        timeline.Note($"  {engine.Name} starts with {machine.Process.Users.Count} users");
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        Kill();
        return Task.Delay(StopTime, timeline.Time, cancellationToken);
    }

    public Task<string> WaitForEndAsync(CancellationToken cancellationToken) => machine.Process!.Exit.Task.WaitAsync(cancellationToken);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private void Kill() => machine.Process?.Exit.TrySetResult("It was stopped.");
}
