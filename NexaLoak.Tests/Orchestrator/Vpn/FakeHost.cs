using System.Text;
using NexaLoak.Orchestrator.Features.Vpn.Running;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>A service without a process, which remembers by what it was started.</summary>
internal sealed class FakeHost(string folder) : IServiceHost
{
    private readonly Lock _gate = new();
    private readonly List<string> _starts = [];
    private volatile bool _isRunning;

    public string File { get; } = Path.Combine(folder, "config.json");

    /// <summary>The configuration of each start.</summary>
    public IReadOnlyList<string> Starts
    {
        get
        {
            lock (_gate)
            {
                return [.. _starts];
            }
        }
    }

    /// <summary>What a start by a configuration waits for, or fails by.</summary>
    public Func<string, Task> OnStart { get; set; } = _ => Task.CompletedTask;

    /// <summary>Whether the service exits right after a start with a configuration.</summary>
    public Predicate<string> Exits { get; set; } = _ => false;

    /// <summary>Completes when the running service crashes.</summary>
    public Func<CancellationToken, Task> OnRun { get; set; } = cancellationToken => Task.Delay(Timeout.Infinite, cancellationToken);

    /// <summary>Called with each configuration, after it was written.</summary>
    public Action<string> OnConfigure { get; set; } = _ => { };

    public async Task ConfigureAsync(Action<Stream> write, CancellationToken cancellationToken)
    {
        using var content = new MemoryStream();
        write(content);
        string configuration = Encoding.UTF8.GetString(content.ToArray());
        await System.IO.File.WriteAllTextAsync(File, configuration, cancellationToken);
        OnConfigure(configuration);
    }

    public Task<bool> IsRunningAsync(CancellationToken cancellationToken) => Task.FromResult(_isRunning);

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            _starts.Add(System.IO.File.ReadAllText(File));
            _isRunning = !Exits(_starts[^1]);
        }

        await OnStart(Starts[^1]).WaitAsync(cancellationToken);
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task<string> WaitForEndAsync(CancellationToken cancellationToken)
    {
        if (_isRunning)
        {
            await OnRun(cancellationToken);
            _isRunning = false;
        }

        return "It has exited.";
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
