using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Orchestrator.Demo.Scenarios;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Demo.Networks;

/// <summary>A server of the fleet on a machine of its own.</summary>
/// <param name="launcher">Starts its process.</param>
/// <param name="machine">Where it runs.</param>
/// <param name="folder">Folder of its configuration.</param>
internal sealed class NetworkServer(ChildLauncher launcher, Machine machine, string folder) : IAsyncDisposable
{
    private ChildProcess? _process;

    /// <summary>Its name.</summary>
    public string Name => machine.Name;

    /// <summary>Where it runs.</summary>
    public Machine Machine => machine;

    /// <summary>Its configuration.</summary>
    public string Configuration => Path.Combine(folder, FleetFolder.ConfigurationFile);

    /// <summary>Its data folder.</summary>
    public string DataDirectory => Path.Combine(folder, "data");

    /// <summary>What it said last.</summary>
    public IReadOnlyList<string> LastLines => _process?.LastLines ?? [];

    /// <summary>The command that its node runs, before <c>serve</c>.</summary>
    public IReadOnlyList<string> Program { get; set; } = OwnProgram.Command;

    /// <summary>Receives each line of its node's log.</summary>
    public Action<string>? Log { get; set; }

    /// <summary>Its node's process; <c>null</c> before the start and after <see cref="KillAsync"/>.</summary>
    public ChildProcess? Process => _process;

    /// <summary>Starts it.</summary>
    public async Task StartAsync()
    {
        _process = await launcher.StartAsync(Name, machine.Run([.. Program, "serve", "--config", Configuration]));
        _process.Said += Log;
    }

    /// <summary>Runs a command of the program there, as its operator would.</summary>
    /// <exception cref="DemoException">It failed.</exception>
    public Task<string> CommandAsync(CancellationToken cancellationToken, params string[] arguments) =>
        ScenarioContext.CommandAsync(cancellationToken, [.. arguments, "--config", Configuration]);

    /// <summary>Ends it as a crash of its machine would: everything that runs there goes with it.</summary>
    public async Task KillAsync()
    {
        if (_process is { } process)
        {
            _process = null;
            await process.DisposeAsync();
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync() => await KillAsync();
}
