using System.Net.Sockets;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Edge;

/// <summary>Checks that HAProxy runs and reaches an exit. Port probes cannot see the second: the port answers anyway.</summary>
internal sealed class EntryCheck(EdgeSupervisor proxy, FleetState state) : IEntryCheck
{
    private static readonly CheckResult Passed = new("", "edge proxy");

    /// <inheritdoc/>
    public async Task<CheckResult> RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            string statistics = await proxy.AskAsync("show stat", cancellationToken);
            return EdgeUse.Read(statistics, state.View.Fleet).Any(exit => exit.State == "UP")
                ? Passed
                : Passed with
                {
                    Stage = CheckStage.Egress,
                    Detail = "HAProxy reaches no exit",
                };
        }
        catch (Exception error) when (error is SocketException or IOException)
        {
            return Passed with { Stage = CheckStage.Engine, Detail = "HAProxy is not running" };
        }
    }
}
