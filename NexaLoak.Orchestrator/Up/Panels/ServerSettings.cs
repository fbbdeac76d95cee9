using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>Takes out of a panel's config what only the panel, or only its server, can run. Reports what has to stay.</summary>
internal static partial class ServerSettings
{
    private static readonly string[] PanelParts = ["api", "stats", "metrics", "log", "geodata", "env"];

    /// <param name="setup">The panel's setup, which is changed in place.</param>
    /// <param name="users">The names of its users.</param>
    /// <param name="xray">The version of its Xray; <c>null</c> if it is unknown.</param>
    public static void Adapt(PanelSetup setup, IEnumerable<string> users, Version? xray)
    {
        RemovePanelApi(setup.Config);
        foreach (Inbound inbound in setup.Inbounds)
        {
            AdaptInbound(setup, inbound, xray);
        }

        foreach (JsonObject outbound in setup.Config.Items("outbounds").OfType<JsonObject>())
        {
            AdaptOutbound(setup, outbound);
        }

        // A pattern cannot match the names of the fleet's users, so it is replaced with the names that it matches now.
        Dictionary<string, string> names = setup.Names.Count > 0 ? setup.Names : users.Distinct().ToDictionary(name => name);
        foreach (JsonObject rule in UserRules.In(setup.Config))
        {
            rule["user"] = rule.List("user")!
                .SelectMany(item =>
                    names.TryGetValue(item, out string? name)
                        ? [name]
                        : names
                            .Where(user => UserRules.MatchesPattern(item, user.Key))
                            .Select(user => user.Value)
                            .DefaultIfEmpty(Unmatched(item))
                )
                .ToJson();
        }

        // Marzban's engine knows a user only as ID.NAME. The bare name would start to match in the fleet.
        string Unmatched(string item)
        {
            if (!names.Values.Contains(item, StringComparer.OrdinalIgnoreCase))
            {
                return item;
            }

            setup.Notes.Add($"The user '{item}' of a rule matches nobody in the panel. It becomes '0.{item}', which stays without effect.");
            return $"0.{item}";
        }
    }

    private static void RemovePanelApi(JsonObject root)
    {
        string[] tags = [.. ((string[])["api", "metrics"]).Select(part => (root[part] as JsonObject)?.Text("tag")).OfType<string>()];
        JsonArray rules = root.Part("routing").Items("rules");
        foreach (JsonObject rule in rules.OfType<JsonObject>().Where(rule => tags.Contains(rule.Text("outboundTag"))).ToArray())
        {
            root.RemoveInbounds(inbound => rule.List("inboundTag")?.Contains(inbound.Tag) == true);
            rules.Remove(rule);
        }

        foreach (string key in root.Where(part => part.Value is null).Select(part => part.Key).Union(PanelParts).ToArray())
        {
            root.Remove(key);
        }
    }

    private static void AdaptInbound(PanelSetup setup, Inbound inbound, Version? xray)
    {
        // An inbound that authenticates nobody may rely on its address.
        if (setup.UserInbounds.Contains(inbound) && !inbound.Listener.IsLocal)
        {
            inbound.Json.Remove("listen");
        }

        // By default the fleet's Xray refuses older apps, sing-box and Clash, which other versions may have served.
        bool hasRefused = xray >= XrayVersions.RefusingOldReality && xray < XrayVersions.CheckingKeyShare;
        if (!hasRefused && inbound.Reality is { } reality && string.IsNullOrEmpty(reality.Text("minClientVer")))
        {
            reality["minClientVer"] = "1.0.0";
            setup.Notes.Add(
                "REALITY admits sing-box, Clash and older apps, which the panel may serve today. Xray's authors warn that this makes "
                    + "blocking more likely. If no customer uses such an app, remove minClientVer from the VPN config after the takeover."
            );
        }

        if (
            inbound is { HasThirdPartyTarget: true, Target: { } target }
            && new Destination(target) is { Host: { IsLocal: true } or { IsAny: true } } destination
            && destination.Port != setup.Subscription?.Port
        )
        {
            setup.Notes.Add($"The inbound {inbound.Tag} needs the site at {target}, which other servers lack. Change it to ${{site}}.");
        }
    }

    private static void AdaptOutbound(PanelSetup setup, JsonObject outbound)
    {
        // The fleet's engine may not create network interfaces.
        if (XrayConfig.ProtocolOf(outbound) == "wireguard")
        {
            outbound.Part("settings")["noKernelTun"] = true;
        }

        if (LocalDependency().IsMatch(outbound.ToJsonString()))
        {
            setup.Notes.Add($"The outbound {outbound["tag"]} needs an address, interface or program of this server, which others lack.");
        }
    }

    [GeneratedRegex("""(address":"(127\.|localhost|::1")|interface":"[^"]|sendThrough":"[1-9]|"mark":[1-9])""")]
    private static partial Regex LocalDependency();
}
