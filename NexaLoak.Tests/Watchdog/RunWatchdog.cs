using System.Diagnostics;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

namespace NexaLoak.Tests.Watchdog;

/// <summary>Prints the progress of the run, and aborts the run when no test has started or finished within the timeout.</summary>
/// <remarks>
/// The test platform's --blame-hang-timeout cannot name a fixture that hangs in its one-time set-up or tear-down, and it leaves
/// child processes running.
/// </remarks>
internal sealed class RunWatchdog : ITestListener, IDisposable
{
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private readonly Dictionary<ITest, TimeSpan> _running = [];
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly ManualResetEventSlim _stopped = new();
    private readonly RunProcesses _processes = new();
    private readonly ITestListener _runner;
    private readonly TimeSpan _timeout;
    private readonly Thread _thread;
    private TimeSpan _lastEvent;
    private int _finished;
    private int _failed;

    public RunWatchdog(ITestListener runner, TimeSpan timeout)
    {
        _runner = runner;
        _timeout = timeout;

        // A hung test may have exhausted the thread pool.
        _thread = new Thread(Watch) { IsBackground = true, Name = "test watchdog" };
        _thread.Start();
    }

    public void TestStarted(ITest test)
    {
        lock (_gate)
        {
            _running[test] = _lastEvent = _clock.Elapsed;
        }

        _runner.TestStarted(test);
    }

    public void TestFinished(ITestResult result)
    {
        lock (_gate)
        {
            _lastEvent = _clock.Elapsed;
            _running.Remove(result.Test);
            if (!result.Test.IsSuite)
            {
                _finished++;
                _failed += result.FailCount;
            }
        }

        _runner.TestFinished(result);
    }

    public void TestOutput(TestOutput output) => _runner.TestOutput(output);

    public void SendMessage(TestMessage message) => _runner.SendMessage(message);

    public void Dispose()
    {
        _stopped.Set();
        _thread.Join();
        _stopped.Dispose();
    }

    private void Watch()
    {
        while (!_stopped.Wait(_timeout < 2 * ProgressInterval ? _timeout / 2 : ProgressInterval))
        {
            lock (_gate)
            {
                if (_clock.Elapsed - _lastEvent >= _timeout)
                {
                    Abort();
                }

                // At minimal verbosity the console logger shows only the error stream.
                string line = $"[{_clock.Elapsed:h\\:mm\\:ss}] {_finished} finished, failures: {_failed}";
                line += Unfinished().FirstOrDefault() is { } longest ? $"; running longest: {longest}" : "";
                _runner.TestOutput(new TestOutput(line, "Error", null, null));
            }
        }
    }

    /// <summary>The running tests, oldest first. Without any, the run is in the set-up or tear-down of a fixture.</summary>
    private IEnumerable<string> Unfinished()
    {
        bool inTest = _running.Keys.Any(static test => !test.IsSuite);
        return _running.Where(entry => inTest ? !entry.Key.IsSuite : entry.Key is TestFixture or SetUpFixture)
            .OrderBy(static entry => entry.Value)
            .Select(entry => $"{(inTest ? "" : "fixture ")}{entry.Key.FullName} ({(_clock.Elapsed - entry.Value).TotalSeconds:0} s)");
    }

    /// <summary>Runs under the lock, so that no further test starts.</summary>
    private void Abort()
    {
        // NUnit redirects Console.Error. The test platform prints the real stream as the reason for the aborted run.
        using var error = new StreamWriter(Console.OpenStandardError()) { AutoFlush = true };
        error.WriteLine($"No test started or finished for {_timeout.TotalSeconds:0} s ({WatchdogAttribute.TimeoutVariable}).");
        foreach (string test in Unfinished())
        {
            error.WriteLine($"hung: {test}");
        }

        _processes.KillAll(error);
        using var self = Process.GetCurrentProcess();
        self.Kill();
    }
}
