using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Server;

/// <summary>Has an engine open a socket at which its users can be changed while it runs, and which tells what they send and receive.</summary>
internal static class EngineApi
{
    /// <summary>The service that switches balancers.</summary>
    public const string RoutingService = "RoutingService";

    private const string Inbound = "nexaloak-users-api";
    private const string UsualTag = "nexaloak-api";
    private static readonly string[] Services = ["HandlerService", "StatsService"];

    /// <summary>Whether the lines of a configuration have that socket.</summary>
    public static bool IsOpenIn(IEnumerable<string> lines) => lines.Any(line => line.Contains($"\"{Inbound}\"", StringComparison.Ordinal));

    /// <summary>Whether the engine of a configuration lists who has open requests. With Hysteria2, no socket shows that.</summary>
    public static bool ListsOnlineUsers(JsonObject root) => root.Inbounds.Any(inbound => HysteriaInbounds.IsForUsers(inbound.Json));

    /// <summary>Adds the socket to a configuration.</summary>
    public static void Open(JsonObject root, string socket)
    {
        JsonObject api = root.Part("api");
        api["tag"] ??= UsualTag;
        JsonArray services = api.Items("services");
        foreach (string service in Services.Except(api.List("services") ?? []))
        {
            services.Add((JsonNode)service);
        }

        root.Part("stats");
        bool listsOnline = ListsOnlineUsers(root);
        foreach (string level in LevelsIn(root))
        {
            JsonObject policy = root.Part("policy").Part("levels").Part(level);
            (policy["statsUserUplink"], policy["statsUserDownlink"]) = (true, true);
            if (listsOnline)
            {
                policy["statsUserOnline"] = true;
            }
        }

        root.AddInbound(new JsonObject
        {
            ["tag"] = Inbound,
            ["listen"] = socket,
            ["protocol"] = "dokodemo-door",

            // Nobody goes there: the engine wants an address.
            ["settings"] = new JsonObject { ["address"] = "127.0.0.1", ["network"] = "tcp,unix" },
        });
        root.Part("routing").Items("rules").Insert(0, GuardedConfiguration.Rule([Inbound], api.Text("tag") ?? UsualTag));
    }

    // The engines count for whole levels of users.
    private static string[] LevelsIn(JsonObject root) => [.. root.Inbounds
        .SelectMany(inbound => inbound.Settings.SelectMany(field => field.Value as JsonArray ?? []))
        .OfType<JsonObject>().Select(client => client["level"]?.ToString() ?? "0").Append("0").Distinct()];
}
