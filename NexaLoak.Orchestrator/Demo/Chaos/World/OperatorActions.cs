using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Demo.Chaos.Schedule;
using NexaLoak.Orchestrator.Demo.Networks;
using NexaLoak.Orchestrator.Demo.Scenarios;

namespace NexaLoak.Orchestrator.Demo.Chaos.World;

/// <summary>What the operator does to servers and configs during a chaos run. The fleet may refuse any of it.</summary>
internal sealed class OperatorActions(ChaosFleet fleet)
{
    private int _revision;

    /// <summary>Drains, restarts, removes or replaces a server.</summary>
    public async Task<StartedFault> StartAsync(string kind, ChaosServer server, CancellationToken cancellationToken)
    {
        switch (kind)
        {
            case Faults.Drain:
                ApiAnswer drained = await PostAsync($"servers/{server.Name}/drain", [], cancellationToken);
                return new StartedFault(drained.ToString(), () => UndrainAsync(server, cancellationToken));
            case Faults.Restart:
                return new StartedFault((await PostAsync($"servers/{server.Name}/service/restart", [], cancellationToken)).ToString());
            default:
                ApiAnswer removed = await server.Removal.SendAsync(() =>
                    kind == Faults.Remove
                        ? fleet.OperateAsync(HttpMethod.Delete, $"servers/{server.Name}?waitSeconds=5", body: null, cancellationToken)
                        : PostAsync("orders", new() { ["replaces"] = server.Name }, cancellationToken)
                );
                return new StartedFault(removed.ToString());
        }
    }

    /// <summary>Sets a new revision of the VPN config. A broken one sends all traffic to a closed port.</summary>
    public async Task<StartedFault> RollOutAsync(string kind, CancellationToken cancellationToken)
    {
        string file = Path.Combine(Path.GetDirectoryName(fleet.Voters[0].Node.Configuration)!, UserDocument.TemplateFile);
        JsonNode template = JsonNode.Parse(await File.ReadAllTextAsync(file, cancellationToken))!;
        JsonNode outbound = template["outbounds"]![0]!;
        outbound["tag"] = $"website-{++_revision}";
        if (kind == Faults.BadConfig)
        {
            outbound["settings"]!["redirect"] = $"{NetworkWorld.Border}:9";
        }

        string users = kind == Faults.MistypedGroup ? "${user:premuim}" : "${user}";
        var body = new JsonObject { ["content"] = template.ToJsonString().Replace("${user}", users, StringComparison.Ordinal) };
        return new StartedFault((await fleet.OperateAsync(HttpMethod.Put, "vpn/template", body, cancellationToken)).ToString());
    }

    // The operator retries until the fleet has a leader again.
    private Task UndrainAsync(ChaosServer server, CancellationToken cancellationToken) =>
        NetworkFleet.ExpectAsync(
            $"the fleet answers the request to undrain {server.Name}",
            async () => await PostAsync($"servers/{server.Name}/undrain", [], cancellationToken) is { IsOk: true } or { IsRefused: true },
            TimeSpan.FromMinutes(5),
            cancellationToken
        );

    private Task<ApiAnswer> PostAsync(string path, JsonObject body, CancellationToken cancellationToken) =>
        fleet.OperateAsync(HttpMethod.Post, path, body, cancellationToken);
}
