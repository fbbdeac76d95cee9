using System.Security.Cryptography;
using System.Text;

namespace NexaLoak.Orchestrator.Processes;

/// <summary>The one process of a program, as a child of the node or in the data plane. Not thread-safe.</summary>
/// <param name="title">The program's name at the start of a sentence.</param>
/// <param name="launcher">Starts a child.</param>
/// <param name="dataPlane">The data plane; <c>null</c> to run a child.</param>
/// <param name="name">The program's name in the data plane.</param>
internal sealed class ProcessSlot(string title, ChildLauncher launcher, DataPlaneClient? dataPlane = null, string name = "")
{
    private ChildProcess? _child;
    private string? _runningLabel;
    private bool _hasLookedForLeftover;

    /// <summary>The ID of the process, also after its exit; 0 if there is none.</summary>
    public int Pid { get; private set; }

    /// <summary>Whether the process runs with these settings, perhaps since before this node started.</summary>
    public async Task<bool> RunsWithAsync(string settings)
    {
        await AdoptAsync();
        return _runningLabel == LabelOf(settings);
    }

    /// <summary>Replaces the process.</summary>
    /// <param name="command">Its command line.</param>
    /// <param name="settings">Everything whose change needs a restart.</param>
    /// <param name="onOutput">Receives the lines of a child. The data plane logs them itself.</param>
    public async Task StartAsync(IReadOnlyList<string> command, string settings, Action<string>? onOutput = null)
    {
        await StopAsync();
        if (dataPlane is null)
        {
            _child = await launcher.StartAsync(title, command);
            _child.Said += onOutput;
            Pid = _child.Pid;
        }
        else
        {
            Pid = await dataPlane.StartAsync(name, command, LabelOf(settings));
        }

        _runningLabel = LabelOf(settings);
    }

    /// <summary>Kills the process, and waits for its exit.</summary>
    public async Task StopAsync()
    {
        await AdoptAsync();
        _runningLabel = null;
        if (Pid > 0)
        {
            await (dataPlane?.StopAsync(name) ?? ReleaseAsync());
            Pid = 0;
        }
    }

    /// <summary>Kills a child. A process in the data plane outlives the node.</summary>
    public Task ReleaseAsync() => _child?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    /// <inheritdoc cref="ISupervisedProgram.WaitForExitAsync"/>
    public async Task<string> WaitForExitAsync(CancellationToken cancellationToken)
    {
        string reason =
            dataPlane is null
                ? Describe(await _child!.Exited.WaitAsync(cancellationToken), new ProgramOutcome(false, _child.LastLines).LastLine)
            : await dataPlane.WaitForExitAsync(name, cancellationToken) is { Pid: > 0 } exit ? Describe(exit.ExitCode, exit.LastLine)
            : $"It stopped together with {DataPlaneClient.Unit}.";
        _runningLabel = null;
        return reason;
    }

    private static string Describe(int code, string lastLine) => $"It ended with {ExitStatus.Describe(code)}: {lastLine}";

    private static string LabelOf(string settings) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(settings)));

    private async Task AdoptAsync()
    {
        if (!_hasLookedForLeftover && dataPlane is not null && await dataPlane.DescribeAsync(name) is { Pid: > 0 } left)
        {
            (Pid, _runningLabel) = (left.Pid, left.IsRunning ? left.Label : null);
        }

        _hasLookedForLeftover = true;
    }
}
