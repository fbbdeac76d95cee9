using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Users.Links;
using NexaLoak.Orchestrator.Features.Vpn.Keys;
using NexaLoak.Orchestrator.Features.Vpn.Merging;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>Takes out of a panel's config what only the panel, or only its server, can run. Reports what has to stay.</summary>
internal static partial class ServerSettings
{
    private static readonly string[] PanelParts = ["api", "stats", "metrics", "log", "geodata", "env"];

    /// <summary>Whether only this machine can connect to a listener.</summary>
    public static bool IsLocal(string? listen) => listen is ['/' or '@', ..] or ['1', '2', '7', '.', ..] or "::1" or "localhost";

    /// <param name="setup">The panel's setup, which is changed in place.</param>
    /// <param name="users">The names of its users.</param>
    public static void Adapt(PanelSetup setup, IEnumerable<string> users)
    {
        RemovePanelApi(setup.Config);
        foreach (JsonObject inbound in setup.Inbounds)
        {
            AdaptInbound(setup, inbound);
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
            root.Items("inbounds").RemoveAll(inbound => rule.List("inboundTag")?.Contains($"{inbound?["tag"]}") == true);
            rules.Remove(rule);
        }

        foreach (string key in root.Where(part => part.Value is null).Select(part => part.Key).Union(PanelParts).ToArray())
        {
            root.Remove(key);
        }
    }

    private static void AdaptInbound(PanelSetup setup, JsonObject inbound)
    {
        // An inbound that authenticates nobody may rely on its address.
        if (setup.UserInbounds.Contains(inbound) && !IsLocal(inbound.Text("listen")))
        {
            inbound.Remove("listen");
        }

        // By default the fleet's Xray refuses older apps, sing-box and Clash, which the panel's may have served.
        if (RealityKey.SettingsOf(inbound) is { } reality && string.IsNullOrEmpty(reality.Text("minClientVer")))
        {
            reality["minClientVer"] = "1.0.0";
        }

        if (
            RealityTarget.Of(inbound) is { } target
            && (IsLocal(target.Split(':')[0]) || target.All(char.IsAsciiDigit))
            && RealityTarget.InboundOf(setup.Config, inbound) is null
            && target.Split(':')[^1] != $"{setup.Subscription?.Port}"
        )
        {
            setup.Notes.Add($"The inbound {inbound["tag"]} needs the site at {target}, which other servers lack. Change it to ${{site}}.");
        }
    }

    private static void AdaptOutbound(PanelSetup setup, JsonObject outbound)
    {
        // The fleet's engine may not create network interfaces.
        if (CheckAccess.ProtocolOf(outbound) == "wireguard")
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
