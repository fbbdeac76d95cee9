using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Server;

/// <summary>
/// Adds to an operator's configuration what keeps users from inside addresses. Whoever connects to an inbound is a user, except where the operator has fixed the target
/// himself: that, the service's own DNS queries and what comes out of a tunnel of his go wherever he says.
/// </summary>
internal sealed class ConfigurationMerger
{
    private const string DnsTag = "nexaloak-dns";

    private readonly JsonObject _root;
    private readonly IExitGuard _guard;
    private readonly GuardedConfiguration _added;

    // Tag of the open copy of each guarded outbound.
    private readonly Dictionary<string, string> _open = new(StringComparer.Ordinal);

    private ConfigurationMerger(JsonObject root, IReadOnlyList<string> inside, IExitGuard guard, SiteRoute? site)
    {
        _root = root;
        _guard = guard;
        _added = new GuardedConfiguration(inside, site);
    }

    /// <summary>Changes a configuration in place.</summary>
    public static void Merge(JsonObject root, IReadOnlyList<string> inside, IExitGuard guard, SiteRoute? site = null) =>
        new ConfigurationMerger(root, inside, guard, site).Merge(site);

    private void Merge(SiteRoute? site)
    {
        JsonArray outbounds = _root.Items("outbounds");
        if (outbounds.Count == 0)
        {
            outbounds.Add((JsonNode)new JsonObject(_root.Options) { ["tag"] = "nexaloak-direct", ["protocol"] = "freedom" });
        }

        (List<string> users, List<string> trusted) = SortInbounds();
        string? openDefault = GuardOutbounds(outbounds);
        site?.AddTo(_added, users, _guard);
        JsonArray rules = _root.Part("routing").Items("rules");
        LetTrustedThrough(rules, trusted, openDefault);

        // A rule without inbounds would be one for all.
        int place = 0;
        foreach (JsonObject rule in _added.Rules.Concat(users.Count > 0 ? _added.BlockInside(users) : []))
        {
            rules.Insert(place++, rule);
        }

        _added.Inbounds.ForEach(_root.AddInbound);
        _added.Outbounds.ForEach(outbound => outbounds.Add((JsonNode)outbound));
        outbounds.Add((JsonNode)new JsonObject { ["tag"] = GuardedConfiguration.Blocked, ["protocol"] = "blackhole" });
    }

    private (List<string> Users, List<string> Trusted) SortInbounds()
    {
        var users = new List<string>();
        var trusted = new List<string>();
        int number = 0;
        foreach (Inbound inbound in _root.Inbounds)
        {
            string tag = TagOf(inbound.Json, $"nexaloak-inbound-{number++}");
            (IsTargetFixed(inbound) ? trusted : users).Add(tag);
        }

        if (_root["reverse"] is JsonObject reverse)
        {
            trusted.AddRange(reverse.Items("bridges").OfType<JsonObject>().Select(bridge => bridge.Text("tag")).OfType<string>());
        }

        if (_root["dns"] is JsonObject dns)
        {
            trusted.Add(TagOf(dns, DnsTag));
        }

        return (users, trusted);
    }

    /// <returns>The open copy of the outbound that takes what no rule matches; <c>null</c> when that one needs no guard.</returns>
    private string? GuardOutbounds(JsonArray outbounds)
    {
        JsonObject[] all = [.. outbounds.Cast<JsonObject>()];
        string? first = null;
        for (int number = 0; number < all.Length; number++)
        {
            if (IsFreedom(all[number]) && all[number]["settings"] is JsonObject settings && HasTargetOfItsOwn(settings))
            {
                _guard.AllowRedirect(all[number]);
            }

            if (ConnectsToTargetOfUser(all[number]))
            {
                string open = $"nexaloak-open-{number}";
                _open[TagOf(all[number], $"nexaloak-outbound-{number}")] = open;
                _guard.Guard(all[number], open, number, _added);
                first = number == 0 ? open : first;
            }
        }

        // What another outbound sends through a guarded one goes to a server that the operator has named.
        foreach (JsonObject chained in all.Where(one => !IsFreedom(one)).Select(one => one["proxySettings"]).OfType<JsonObject>())
        {
            if (_open.TryGetValue(chained.Text("tag") ?? "", out string? open))
            {
                chained["tag"] = open;
            }
        }

        return first;
    }

    // Each rule of the operator keeps its place; where it leads to a guarded outbound, one of the same meaning for trusted traffic goes before it.
    private void LetTrustedThrough(JsonArray rules, List<string> trusted, string? openDefault)
    {
        if (trusted.Count == 0)
        {
            return;
        }

        for (int i = 0; i < rules.Count; i++)
        {
            if (rules[i] is JsonObject rule && _open.TryGetValue(rule.Text("outboundTag") ?? "", out string? open))
            {
                string[] tags = [.. trusted.Intersect(rule.List("inboundTag") ?? trusted)];
                if (tags.Length > 0)
                {
                    var copy = (JsonObject)rule.DeepClone();
                    (copy["inboundTag"], copy["outboundTag"]) = (tags.ToJson(), open);
                    rules.Insert(i++, copy);
                }
            }
        }

        if (openDefault is not null)
        {
            rules.Add((JsonNode)GuardedConfiguration.Rule(trusted, openDefault));
        }
    }

    private static string TagOf(JsonObject part, string added)
    {
        if (part.Text("tag") is { Length: > 0 } tag)
        {
            return tag;
        }

        part["tag"] = added;
        return added;
    }

    private static bool IsTargetFixed(Inbound inbound) => inbound.IsTunnel
        && !(inbound.Settings["followRedirect"] is JsonValue follow && follow.TryGetValue(out bool follows) && follows);

    private static bool IsFreedom(JsonObject outbound) => XrayConfig.ProtocolOf(outbound) == "freedom";

    private static bool ConnectsToTargetOfUser(JsonObject outbound) =>
        IsFreedom(outbound) && outbound["proxySettings"] is null && !(outbound["settings"] is JsonObject settings && HasTargetOfItsOwn(settings));

    // ":53" and "0.0.0.0:53" change the port only.
    private static bool HasTargetOfItsOwn(JsonObject settings)
    {
        string redirect = settings.Text("redirect") ?? "";
        return redirect[..Math.Max(redirect.LastIndexOf(':'), 0)] is not ("" or "0.0.0.0" or "[::]");
    }
}
