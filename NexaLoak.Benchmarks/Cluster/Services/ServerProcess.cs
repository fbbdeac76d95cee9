using System.Diagnostics;
using System.Globalization;

namespace NexaLoak.Benchmarks.Cluster.Services;

/// <summary>A server process that ends with this one, however that ends.</summary>
internal sealed class ServerProcess : IDisposable
{
    // Ctrl-C reaches this shell too, and must not keep it from its duty.
    private const string Guard = """
        trap '' INT TERM HUP
        "$@" </dev/null >"$0" 2>&1 &
        echo $!
        cat
        kill -9 $! 2>/dev/null
        """;

    private readonly Process _guard;
    private readonly Process _server;
    private readonly string _log;

    private ServerProcess(Process guard, Process server, string log) => (_guard, _server, _log) = (guard, server, log);

    public TimeSpan ProcessorTime
    {
        get
        {
            _server.Refresh();
            return _server.TotalProcessorTime;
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
        return new ServerProcess(guard, Process.GetProcessById(int.Parse(id, CultureInfo.InvariantCulture)), log);
    }

    public void ThrowIfExited()
    {
        if (_server.HasExited)
        {
            throw new InvalidOperationException($"A server has exited: {string.Join('\n', File.ReadLines(_log).TakeLast(10))}");
        }
    }

    public void Dispose()
    {
        _server.Kill();
        _guard.StandardInput.Close();
        _guard.WaitForExit();
        _guard.Dispose();
        _server.Dispose();
    }
}
