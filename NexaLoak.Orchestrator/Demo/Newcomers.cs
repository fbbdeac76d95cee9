using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Demo.Observation;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Orchestrator.Demo.Scenarios;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Demo;

/// <summary>Lets further servers join the demo's fleet, by the commands that an operator gives.</summary>
/// <param name="launcher">Starts their processes.</param>
/// <param name="folder">Folder of the fleet's files.</param>
/// <param name="plan">The fleet as it was founded.</param>
/// <param name="vpn">The fleet's VPN; <c>null</c> where listeners stand in for it.</param>
/// <param name="fleet">The servers.</param>
/// <param name="watcher">Watches them.</param>
internal sealed class Newcomers(ChildLauncher launcher, string folder, FleetPlan plan, DemoVpn? vpn, DemoFleet fleet, FleetWatcher watcher)
{
    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true };

    private int _count = plan.Nodes.Count;

    /// <summary>Makes a token on a server that votes, joins with it, and starts the new server.</summary>
    /// <exception cref="DemoException">A command failed.</exception>
    public async Task<DemoServer> JoinAsync(DemoServer asked, CancellationToken cancellationToken)
    {
        var planned = new PlannedNode(FormattableString.Invariant($"n{++_count}"), LoopbackPlan.AddressOf(_count));
        string token = await ScenarioContext.CommandAsync(
            cancellationToken, "join-token", "--name", planned.Name, "--config", asked.Configuration);
        string own = Path.Combine(folder, planned.Name);
        await ScenarioContext.CommandAsync(
            cancellationToken, "join", "--no-start", token, "--address", planned.Address.ToString(), "--out", own);
        return await StartAsync(planned);
    }

    /// <summary>Lets servers join that the fleet rents: they are folders of the demo's like the others, and have an SSH server each.</summary>
    public LoopbackMachines CreateMachines() => new(launcher, folder, StartAsync, fleet);

    /// <summary>Watches a server that has another address now.</summary>
    public void Follow(DemoServer server, IPAddress address)
    {
        server.MoveTo(address);
        watcher.Watch(server.Name, server.Api, server.VpnEndPoint);
    }

    // Its files are there.
    private async Task<DemoServer> StartAsync(PlannedNode planned)
    {
        var server = new DemoServer(launcher, folder, planned, plan, vpn) { Died = fleet.OnDied, IsNewcomer = true };
        Localize(server);
        await server.StartAsync();
        fleet.Add(server);
        watcher.Watch(server.Name, server.Api, server.VpnEndPoint);
        return server;
    }

    // All of the demo goes when it ends, also what servers keep in the machine's memory elsewhere.
    private static void Localize(DemoServer server)
    {
        JsonNode root = JsonNode.Parse(File.ReadAllText(server.Configuration))!;
        root["runtimeDirectory"] = server.RuntimeDirectory;
        File.WriteAllText(server.Configuration, root.ToJsonString(Indented));
    }
}
