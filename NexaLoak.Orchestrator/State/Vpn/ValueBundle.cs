using System.Text.Json;
using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Fleet.Vpn;

/// <summary>The text of the secret with a VPN config's private values: a JSON object with each value under its ID.</summary>
internal static class ValueBundle
{
    public static string Write(IEnumerable<KeyValuePair<string, string>> values) =>
        new JsonObject(values.Select(value => KeyValuePair.Create(value.Key, (JsonNode?)value.Value))).ToJsonString();

    public static IEnumerable<KeyValuePair<string, string>> Read(string bundle) =>
        JsonElement.Parse(bundle).EnumerateObject().Select(value => KeyValuePair.Create(value.Name, value.Value.GetString()!));
}
