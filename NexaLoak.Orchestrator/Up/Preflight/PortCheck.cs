using System.Security.Cryptography;
using NexaLoak.Orchestrator.Remote;

namespace NexaLoak.Orchestrator.Up.Preflight;

/// <summary>Listens briefly on the ports of new servers, and connects to them from this machine and from another server.</summary>
internal sealed class PortCheck(FleetConnections connections, UpProgress progress)
{
    /// <summary>Returns the plan without the IPv6 addresses that are closed.</summary>
    /// <param name="plan">The plan.</param>
    /// <param name="hasUfw">Which servers to test. Those with ufw are closed until the installation has added its rules.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="OperatorException">A port is closed.</exception>
    public async Task<UpPlan> RunAsync(UpPlan plan, bool hasUfw, CancellationToken cancellationToken)
    {
        IEnumerable<Task<PlannedServer>> servers = plan.Servers.Select(async server =>
            server.IsNew && server.Facts.Has("ufw") == hasUfw ? await TestAsync(server, cancellationToken) : server
        );
        return plan.Request.SkipsPortCheck ? plan : plan with { Servers = await Task.WhenAll(servers) };
    }

    private static async Task<string> ProbeFromHereAsync(string[] words, CancellationToken cancellationToken)
    {
        await using var probe = new PipedProcess(["/usr/bin/env", "bash", "-c", ServerScripts.Ports(words)]);
        return (await probe.FinishAsync([], cancellationToken)).Output;
    }

    private async Task<PlannedServer> TestAsync(PlannedServer server, CancellationToken cancellationToken)
    {
        ServerConnection connection = connections[server.Facts.Host];
        ServerConnection? neighbor = connections.NeighborOf(server.Facts.Host);
        string answer = RandomNumberGenerator.GetHexString(16);
        string[] arguments = [answer, .. PortResults.TargetsOf(server)];
        await using PipedProcess listener = await connection.ListenAsync(answer, server.FreePorts, cancellationToken);

        // Behind a provider's NAT, a connection to the machine's own public address does come from outside, but only over IPv4.
        string output =
            !server.Facts.IsLocal ? await ProbeFromHereAsync(["reach", .. arguments], cancellationToken)
            : !server.HasAddress
                ? await ProbeFromHereAsync(["reach", answer, .. PortResults.TargetsOf(server with { Ipv6 = null })], cancellationToken)
            : neighbor is null ? await connection.ProbeAsync(["reach_from_namespace", .. arguments], cancellationToken)
            : "";
        if (neighbor is not null && !new PortResults(server, output).AreAllOpen)
        {
            output += await neighbor.ProbeAsync(["reach", .. arguments], cancellationToken);
        }

        await listener.FinishAsync([], cancellationToken);
        (PlannedServer tested, string report) = new PortResults(server, output).Evaluate(isAlone: neighbor is null);
        progress.Detail($"{server.Name}: {report}");
        return tested;
    }
}
