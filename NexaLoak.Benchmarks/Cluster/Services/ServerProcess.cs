using System.Diagnostics;
using System.Globalization;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Benchmarks.Cluster.Services;

/// <summary>A server process that ends with this one, however that ends.</summary>
internal sealed class ServerProcess : IDisposable
{
    // Ctrl-C reaches this shell too, and must not keep it from its duty.
    // It kills the server when its input ends, and exits with the server's exit code.
    private const string Guard = """
        trap '' INT TERM HUP
        "$@" </dev/null >"$0" 2>&1 &
        server=$!
        echo $server
        exec 3<&0 2>/dev/null
        { read -r _ <&3; kill -9 $server; } &
        wait $server
        code=$?
        kill -9 $!
        exit $code
        """;

    private readonly Process _guard;
    private readonly int _id;
    private readonly string _log;

    private ServerProcess(Process guard, int id, string log) => (_guard, _id, _log, Exited) = (guard, id, log, guard.WaitForExitAsync());

    public Task Exited { get; }

    public TimeSpan ProcessorTime
    {
        get
        {
            using var server = Process.GetProcessById(_id);
            return server.TotalProcessorTime;
        }
    }

    /// <summary>The most resident memory that it has used, in bytes. That includes the resident pages of mapped files.</summary>
    public long PeakMemory
    {
        get
        {
            using var server = Process.GetProcessById(_id);
            return server.PeakWorkingSet64;
        }
    }

    public static async Task<ServerProcess> StartAsync(IEnumerable<string> commandLine, string log)
    {
        var start = new ProcessStartInfo("/bin/sh", ["-c", Guard, log, .. commandLine])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        // A killed .NET process would leave its diagnostic sockets in the temporary folder.
        start.Environment["TMPDIR"] = Path.GetDirectoryName(log);
        Process guard = Process.Start(start)!;
        string id = (await guard.StandardOutput.ReadLineAsync())!;
        return new ServerProcess(guard, int.Parse(id, CultureInfo.InvariantCulture), log);
    }

    public void ThrowIfExited()
    {
        if (_guard.HasExited)
        {
            string output = string.Join('\n', File.ReadLines(_log).TakeLast(10));
            throw new InvalidOperationException($"A server ended with {ExitStatus.Describe(_guard.ExitCode)}: {output}");
        }
    }

    public void Dispose()
    {
        _guard.StandardInput.Close();
        _guard.WaitForExit();
        _guard.Dispose();
    }
}
