using System.CommandLine;
using System.Net.Sockets;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak data-plane</c>: the process of the data plane's unit, which gets its listening socket as standard input.</summary>
internal static class DataPlaneCommand
{
    public static Command Build()
    {
        var command = new Command("data-plane", "Run the VPN engine and HAProxy for the node. Only systemd starts this.") { Hidden = true };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        if (new FileInfo("/proc/self/fd/0").LinkTarget?.StartsWith("socket:", StringComparison.Ordinal) != true)
        {
            throw new OperatorException($"Only {DataPlaneClient.Unit} runs this command, and the node starts that unit when it needs it.");
        }

        // systemd goes on listening after this process has exited, so the socket must not be shut down.
        using var listener = new Socket(new SafeSocketHandle(0, ownsHandle: false));
        using ILoggerFactory loggers = LoggerFactory.Create(logging => NodeLogging.Configure(logging, LogFormat.Text));
        using IDisposable trimmer = MemoryTrimmer.Start();
        using var launcher = new ChildLauncher();
        var server = new DataPlaneServer(launcher, IsOutdated, TimeProvider.System, loggers);
        await using SystemdWatchdog? watchdog = SystemdWatchdog.Start(loggers, () => server.CurrentRequest);
        await server.RunAsync(listener, cancellationToken);
        return 0;
    }

    // dpkg replaces the executable in every installation, even if only a unit has changed.
    private static bool IsOutdated() => new FileInfo("/proc/self/exe").LinkTarget?.EndsWith(" (deleted)", StringComparison.Ordinal) is true;
}
