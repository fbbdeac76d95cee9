using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>Writes the configuration of the engine that acts as the check's client. A pure function.</summary>
internal static class ClientConfiguration
{
    /// <summary>The user name of the client's SOCKS ports.</summary>
    public const string SocksUser = "check";

    /// <summary>
    /// One outbound for each inbound. The client accepts the server's certificate, which <see cref="Handshake"/> validates separately.
    /// </summary>
    /// <param name="inbounds">The inbounds.</param>
    /// <param name="pins">The SHA-256 hash of each inbound's certificate, because Xray has no <c>allowInsecure</c>.</param>
    /// <param name="isXray">Whether the engine is Xray.</param>
    public static JsonArray Outbounds(IEnumerable<CheckedInbound> inbounds, IReadOnlyDictionary<string, string> pins, bool isXray)
    {
        JsonArray outbounds = [];
        foreach (CheckedInbound inbound in inbounds)
        {
            JsonObject outbound = inbound.Outbound.DeepClone().AsObject();
            outbound["tag"] = TagOf(outbounds.Count);
            if (outbound.Part("streamSettings")["tlsSettings"] is JsonObject tls)
            {
                tls[isXray ? "pinnedPeerCertSha256" : "allowInsecure"] = isXray ? (JsonNode)pins.GetValueOrDefault(inbound.Name, "") : true;
            }

            outbounds.Add((JsonNode)outbound);
        }

        return outbounds;
    }

    /// <summary>The whole configuration: a loopback SOCKS port for each outbound, with a password against other local users.</summary>
    public static string Write(JsonArray outbounds, JsonNode? transport, IReadOnlyList<int> ports, string password) =>
        new JsonObject
        {
            ["log"] = new JsonObject { ["loglevel"] = "error", ["access"] = "none" },
            ["inbounds"] = new JsonArray([.. ports.Select((port, index) => Socks(port, TagOf(index), password))]),
            ["outbounds"] = outbounds.DeepClone(),
            ["transport"] = transport?.DeepClone(),
            ["routing"] = new JsonObject
            {
                ["rules"] = new JsonArray([.. ports.Select((_, index) => GuardedConfiguration.Rule([TagOf(index)], TagOf(index)))]),
            },
        }.ToJsonString();

    private static JsonObject Socks(int port, string tag, string password) =>
        new()
        {
            ["tag"] = tag,
            ["listen"] = "127.0.0.1",
            ["port"] = port,
            ["protocol"] = "socks",
            ["settings"] = new JsonObject
            {
                ["auth"] = "password",
                ["accounts"] = new JsonArray(new JsonObject { ["user"] = SocksUser, ["pass"] = password }),
            },
        };

    private static string TagOf(int index) => $"check-{index}";
}
