using System.Diagnostics;

namespace NexaLoak.Orchestrator.Processes;

/// <summary>A running child: its pid, its last words, and its end.</summary>
internal sealed class ChildProcess : IAsyncDisposable
{
    private const int KeptLines = 40;

    private readonly Process _process;
    private readonly Queue<string> _lines = new();
    private bool _isDisposed;
    private volatile bool _isKilled;

    public ChildProcess(string name, Process process)
    {
        Name = name;
        Pid = process.Id;
        _process = process;
        _process.OutputDataReceived += Keep;
        _process.ErrorDataReceived += Keep;
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
        _process.StandardInput.Close();
        Exited = WaitAsync();
    }

    /// <summary>Describes each child that ends with an error or by a signal, unless <see cref="KillAsync"/> ended it.</summary>
    public static event Action<string>? Failed;

    /// <summary>Gets each line that the child writes.</summary>
    public event Action<string>? Said;

    /// <summary>What the child is called in messages.</summary>
    public string Name { get; }

    /// <summary>Its process id.</summary>
    public int Pid { get; }

    /// <summary>Completes with the exit code when the child has ended and all it wrote was read.</summary>
    public Task<int> Exited { get; }

    /// <summary>The last lines that the child wrote.</summary>
    public IReadOnlyList<string> LastLines
    {
        get
        {
            lock (_lines)
            {
                return [.. _lines];
            }
        }
    }

    /// <summary>Ends the child at once, as a crash would (SIGKILL), and waits for its end.</summary>
    public async Task KillAsync()
    {
        _isKilled |= !_process.HasExited;
        _process.Kill();
        await Exited;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        // A VPN service ends on its own account, and again with its server.
        if (!Interlocked.Exchange(ref _isDisposed, true))
        {
            await KillAsync();
            _process.Dispose();
        }
    }

    private async Task<int> WaitAsync()
    {
        await _process.WaitForExitAsync();
        if (_process.ExitCode != 0 && !_isKilled)
        {
            string output = LastLines is [.., var last] ? $" Its last line: {last}" : "";
            Failed?.Invoke($"{Name} (pid {Pid}) ended with {ExitStatus.Describe(_process.ExitCode)}.{output}");
        }

        return _process.ExitCode;
    }

    private void Keep(object sender, DataReceivedEventArgs line)
    {
        if (line.Data is null)
        {
            return;
        }

        lock (_lines)
        {
            if (_lines.Count == KeptLines)
            {
                _lines.Dequeue();
            }

            _lines.Enqueue(line.Data);
        }

        Said?.Invoke(line.Data);
    }
}
