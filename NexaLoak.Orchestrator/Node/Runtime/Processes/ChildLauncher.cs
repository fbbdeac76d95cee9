using System.Collections.Concurrent;
using System.Diagnostics;

namespace NexaLoak.Orchestrator.Processes;

/// <summary>
/// Starts child processes that end with this one, however it ends: the kernel kills them when their parent dies. It counts the thread that
/// started them as the parent, so a single thread starts them all and lives as long as the process.
/// </summary>
/// <remarks>
/// The kernel spares a program that has more rights than its parent by its file (capabilities, set-user-id), and nobody asks it for this where util-linux is not
/// installed. <see cref="ChildRecord"/> is for those.
/// </remarks>
internal sealed class ChildLauncher : IProgramRunner, IDisposable
{
    // A session of its own keeps a Ctrl-C at the terminal from the children: this process ends them itself, in order.
    private static readonly string[] Guard = ["/usr/bin/setsid", "/usr/bin/setpriv", "--pdeathsig", "KILL", "--"];
    private static readonly bool Guarded = File.Exists(Guard[0]) && File.Exists(Guard[1]);

    private readonly BlockingCollection<Action> _starts = [];
    private readonly Thread _parent;
    private bool _isDisposed;

    public ChildLauncher()
    {
        _parent = new Thread(Run) { IsBackground = true, Name = "child launcher" };
        _parent.Start();
    }

    /// <summary>Starts a program; its pid is the pid of the program itself.</summary>
    /// <param name="name">What it is called in messages.</param>
    /// <param name="command">Its command line.</param>
    /// <param name="environment">Variables to set in addition to this process's.</param>
    /// <exception cref="OperatorException">It can't be started.</exception>
    public Task<ChildProcess> StartAsync(string name, IReadOnlyList<string> command, IDictionary<string, string>? environment = null)
    {
        var started = new TaskCompletionSource<ChildProcess>(TaskCreationOptions.RunContinuationsAsynchronously);
        _starts.Add(() =>
        {
            try
            {
                started.SetResult(new ChildProcess(name, Start(Guarded ? [.. Guard, .. command] : command, environment)));
            }
            catch (Exception error) when (error is System.ComponentModel.Win32Exception or InvalidOperationException)
            {
                started.SetException(new OperatorException(
                    $"{name} can't be started: {error.Message} Check that {command[0]} can be executed.", error));
            }
        });
        return started.Task;
    }

    /// <inheritdoc/>
    public Task<ProgramOutcome> RunAsync(IReadOnlyList<string> command, CancellationToken cancellationToken) =>
        ProgramOutcome.OfAsync(this, command, cancellationToken);

    /// <summary>Ends the launching thread, and with it every child that still runs.</summary>
    public void Dispose()
    {
        // The node's services dispose it once for each type under which it is registered.
        if (!Interlocked.Exchange(ref _isDisposed, true))
        {
            _starts.CompleteAdding();
            _parent.Join();
            _starts.Dispose();
        }
    }

    private static Process Start(IReadOnlyList<string> command, IDictionary<string, string>? environment)
    {
        var start = new ProcessStartInfo(command[0], command.Skip(1))
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };

        // It is meant for the VPN engine alone, which gets it in a normalized form.
        start.Environment.Remove("GOMEMLIMIT");
        foreach ((string variable, string value) in environment ?? new Dictionary<string, string>())
        {
            start.Environment[variable] = value;
        }

        // One that is killed would leave what a debugger needs of it.
        start.Environment["DOTNET_EnableDiagnostics"] = "0";
        return Process.Start(start) ?? throw new InvalidOperationException("no process was started.");
    }

    private void Run()
    {
        foreach (Action start in _starts.GetConsumingEnumerable())
        {
            start();
        }
    }
}
