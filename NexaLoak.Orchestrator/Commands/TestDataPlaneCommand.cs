using System.CommandLine;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Commands;

/// <summary><c>nexaloak test-data-plane</c>: the unprivileged part of <c>Packaging/test-data-plane</c>.</summary>
internal static class TestDataPlaneCommand
{
    private const string Name = "test-data-plane";
    private const int RestartCode = 3;

    private static readonly Argument<string> Running = new("RUNNING") { Description = "The socket of the running data plane." };
    private static readonly Argument<string> Installed = new("INSTALLED") { Description = "The socket of the installed data plane." };
    private static readonly Argument<int> Port = new("PORT") { Description = "A loopback port that must be reachable." };
    private static readonly Argument<string[]> Directories = new("DIRECTORY") { Description = "Where the engine has its files." };

    public static Command Build()
    {
        var compare = new Command("compare", "Run the same tests in two data planes.") { Running, Installed, Directories };
        var probe = new Command("probe", "Check that this process has the rights of an engine.") { Port, Directories };
        compare.SetAction(CompareAsync);
        probe.SetAction(arguments =>
            SandboxProbe.Run(
                arguments.GetValue(Port),
                DataPlaneUser.OwnRoot is { } root ? [Path.Combine(root, DataPlaneUser.Sockets)] : arguments.GetValue(Directories) ?? []
            )
        );
        compare.Hidden = probe.Hidden = true;
        return new Command(Name, "Test a new data plane. Only the package runs this.") { Hidden = true, Subcommands = { compare, probe } };
    }

    private static async Task<int> CompareAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        string port = ((IPEndPoint)listener.LocalEndpoint).Port.ToString(CultureInfo.InvariantCulture);
        string[] directories = arguments.GetValue(Directories) ?? [];
        ISharedFiles? files = DataPlaneUser.FilesFor(arguments.GetRequiredValue(Running));
        bool needsRestart = await DataPlaneComparison.NeedsRestartAsync(
            new DataPlaneClient(arguments.GetRequiredValue(Running)) { Files = files },
            new DataPlaneClient(arguments.GetRequiredValue(Installed)) { Files = files },
            [.. ThisProgram.Command, Name, "probe", port, .. directories],
            directories
        );
        return needsRestart ? RestartCode : 0;
    }
}
