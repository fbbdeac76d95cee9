using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Links;

/// <summary>Finds the client settings of an inbound that some or all apps do not get. A pure function.</summary>
internal static class UnusedSettings
{
    private static readonly string[] ClientKeys =
    [
        "allowInsecure",
        "echConfigList",
        "mldsa65Verify",
        "pinnedPeerCertSha256",
        "spiderX",
        "externalProxy",
    ];

    /// <summary>One part of a sentence for each.</summary>
    /// <param name="inbound">The inbound.</param>
    /// <param name="links">Its links, of which there is at least one.</param>
    /// <param name="offeredNames">The fleet's names, and the SNIs of all links.</param>
    public static IEnumerable<string> Of(Inbound inbound, ClientServer[] links, IEnumerable<string> offeredNames)
    {
        JsonObject security = inbound.SecuritySettings;
        JsonObject[] places = [security, security.Section("settings"), inbound.Stream];
        if (ClientKeys.Where(key => places.Any(place => IsSet(place[key]))).ToArray() is [_, ..] keys)
        {
            yield return $"{Words.List(keys)}, which links and profiles do not carry";
        }

        if (Fingerprints.In(inbound) is { } name && !links.Any(link => Fingerprints.Suits(name, link)))
        {
            yield return $"the fingerprint '{FleetRules.ToText(name)}', which not all apps can use with this inbound";
        }

        if (security.List("serverNames")?.Except([.. offeredNames, ""]).Count() is > 0 and var count)
        {
            yield return $"{count} of the serverNames. To offer one, add a path with that SNI";
        }

        if (Array.FindAll(links, link => link.Fragment is not null) is [_, ..] split)
        {
            string singBox = split.Any(link => link.Security == "reality") ? "has none with REALITY" : "chooses its own sizes";
            yield return $"the fragment in Clash, and in Xray before {XrayVersions.CurrentReality}. sing-box {singBox}";
        }
    }

    // Panels write these defaults.
    private static bool IsSet(JsonNode? value) => value?.ToString() is not (null or "" or "false" or "/" or "[]");
}
