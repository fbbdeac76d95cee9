using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Profiles;

namespace NexaLoak.Orchestrator.Xray.Server;

/// <summary>The route of apps' probes on an Xray server whose default outbound connects directly. The operator's rules win.</summary>
internal static class ProbeRoute
{
    /// <summary>The outbound to the probed site, and the balancer that normally chooses it.</summary>
    public const string Tag = "nexaloak-probes";

    /// <summary>The outbound to <see cref="Relay"/>.</summary>
    public const string RelayTag = "nexaloak-probe-relay";

    private const int Level = 204;
    private const int IdleSeconds = 5;

    private static readonly Uri Target = new(ProfilePlan.ProbeUrl);

    /// <summary>Where the node takes the probes that it may pad. Xray cannot redirect to a Unix socket.</summary>
    public static IPEndPoint Relay => new(IPAddress.Loopback, 7482);

    /// <summary>The abstract socket at which the engine takes them back, so that they leave like other traffic.</summary>
    public static string SocketName(string localId) => $"{Tag}-{localId}";

    /// <summary>
    /// Makes the engine close the probes' connections. Xray apps leave each one open for minutes, so an unused phone would hold about
    /// twenty. A profile cannot prevent that, because apps replace its timeouts.
    /// </summary>
    public static void Add(JsonObject root)
    {
        JsonArray outbounds = root.Items("outbounds");
        if (outbounds is not [JsonObject first, ..] || XrayConfig.ProtocolOf(first) != "freedom")
        {
            return;
        }

        JsonObject outbound = first.DeepClone().AsObject();
        (outbound["tag"], outbound.Part("settings")["userLevel"]) = (Tag, Level);
        outbounds.Add((JsonNode)outbound);
        root.Part("policy").Part("levels").Part($"{Level}")["connIdle"] ??= IdleSeconds;
        root.Part("routing").Items("rules").Add((JsonNode)Rule("outboundTag"));
    }

    /// <summary>Lets the node divert the probes that come over TCP. The config must have its guards and its API by now.</summary>
    public static void AddRelay(JsonObject root, IEnumerable<string> userInbounds, string localId)
    {
        JsonArray rules = root.Part("routing").Items("rules");
        string[] inbounds =
        [
            .. from inbound in root.Inbounds
            where userInbounds.Contains(inbound.Tag) && inbound.Networks.Contains("tcp")
            select inbound.Tag,
        ];
        if (inbounds.Length == 0 || rules.OfType<JsonObject>().FirstOrDefault(rule => rule.Text("outboundTag") == Tag) is not { } direct)
        {
            return;
        }

        // The user of the health checks has no email, and so never depends on the relay.
        JsonObject divertible = Rule("balancerTag");
        (divertible["inboundTag"], divertible["user"], divertible["network"]) = (inbounds.ToJson(), new JsonArray("regexp:.+"), "tcp");
        rules.Insert(rules.IndexOf(direct), divertible);
        rules.Insert(0, GuardedConfiguration.Rule([RelayTag], Tag));
        root.Part("routing").Items("balancers").Add((JsonNode)new JsonObject { ["tag"] = Tag, ["selector"] = new JsonArray(Tag) });
        root.Items("outbounds").Add((JsonNode)ToRelay());
        root.AddInbound(FromRelay(localId));
        JsonObject api = root.Part("api");
        api["services"] = api.List("services")!.Union([EngineApi.RoutingService], StringComparer.OrdinalIgnoreCase).ToJson();
    }

    private static JsonObject Rule(string targetKey) =>
        new()
        {
            ["type"] = "field",
            ["domain"] = new JsonArray($"full:{Target.Host}"),
            ["port"] = $"{Target.Port}",
            [targetKey] = Tag,
        };

    private static JsonObject ToRelay()
    {
        var settings = new JsonObject
        {
            ["redirect"] = $"{Relay}",
            ["proxyProtocol"] = 1,
            ["userLevel"] = Level,
        };
        var outbound = new JsonObject
        {
            ["tag"] = RelayTag,
            ["protocol"] = "freedom",
            ["settings"] = settings,
        };
        new FinalRulesGuard().AllowRedirect(outbound);
        return outbound;
    }

    private static JsonObject FromRelay(string localId) =>
        new()
        {
            ["tag"] = RelayTag,
            ["listen"] = $"@{SocketName(localId)}",
            ["protocol"] = "dokodemo-door",
            ["settings"] = new JsonObject
            {
                ["address"] = Target.Host,
                ["port"] = Target.Port,
                ["network"] = "tcp,unix",
            },
        };
}
