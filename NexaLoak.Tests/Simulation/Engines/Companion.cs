using System.Net.Sockets;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Tests.Simulation.Engines;

/// <summary>The site, HAProxy or a relay in the data plane. It outlives the node, and checks that each restart is needed.</summary>
internal sealed class Companion(string name, Timeline timeline, Machine machine, TimeSpan startupTime) : IProcessSlot
{
    private static readonly TimeSpan StarvedAnswerTime = TimeSpan.FromSeconds(5);

    private TaskCompletionSource<string>? _exit;
    private TimeSpan _startedAt;
    private string _settings = "";

    public string Name => name;

    /// <summary>No real process has this ID, so the node cannot kill one by it.</summary>
    public int Pid => 0;

    public bool IsHung { get; set; }

    /// <summary>The rows of HAProxy's table, which a restart empties.</summary>
    public ProxyTable Table { get; private set; } = new();

    /// <summary>Whether the node has a reason to stop a working process now.</summary>
    public Func<bool> MayStop { private get; set; } = () => false;

    /// <summary>For how long it has been answering; negative if it does not.</summary>
    public TimeSpan ServedFor => IsAlive && !IsHung ? timeline.Now - _startedAt - startupTime : TimeSpan.MinValue;

    private bool IsAlive => _exit is { Task.IsCompleted: false };

    public void Crash() => _exit?.TrySetResult("It has crashed.");

    /// <summary>Without a lack of CPU, it needs next to none.</summary>
    public CpuTime ReadCpuTime() => new(TimeSpan.FromSeconds(1), machine.LacksCpu && !IsHung ? timeline.Now : default, default);

    public Task<bool> RunsWithAsync(string settings) => Task.FromResult(IsAlive && settings == _settings);

    public async Task StartAsync(IReadOnlyList<string> command, ProgramFiles files, string settings, Action<string>? onOutput = null)
    {
        await StopAsync();

        // The node has just written its config.
        machine.RequireDiskSpace();
        (_settings, _startedAt, IsHung, Table) = (settings, timeline.Now, false, new());
        _exit = new(TaskCreationOptions.RunContinuationsAsynchronously);
        timeline.Note($"  {name} starts");
    }

    public Task StopAsync()
    {
        timeline.Require(!IsAlive || IsHung || MayStop(), $"A working {name} is stopped without a need");
        _exit?.TrySetResult("It was stopped.");
        return Task.CompletedTask;
    }

    public Task ReleaseAsync() => Task.CompletedTask;

    public Task<string> WaitForExitAsync(CancellationToken cancellationToken) => _exit!.Task.WaitAsync(cancellationToken);

    public int EndConnections(IReadOnlySet<ulong> sockets) => 0;

    public async Task<string> AskAsync(string socket, string line, CancellationToken cancellationToken)
    {
        TaskCompletionSource<string>? asked = _exit;
        if (IsAlive && (IsHung || machine.LacksCpu))
        {
            Task answer = Task.Delay(IsHung ? Timeout.InfiniteTimeSpan : StarvedAnswerTime, timeline.Time, cancellationToken);
            await await Task.WhenAny(answer, asked!.Task);
        }

        return asked == _exit && ServedFor >= TimeSpan.Zero
            ? Table.Answer(line)
            : throw new SocketException((int)SocketError.ConnectionRefused);
    }
}
