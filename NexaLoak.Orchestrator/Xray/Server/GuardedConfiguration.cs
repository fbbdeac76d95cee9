using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Server;

/// <summary>What nexaloak adds to a configuration.</summary>
/// <param name="inside">The inside networks.</param>
/// <param name="site">The way to the fleet's site; <c>null</c> for none.</param>
internal sealed class GuardedConfiguration(IReadOnlyList<string> inside, SiteRoute? site)
{
    /// <summary>Where forbidden traffic ends.</summary>
    public const string Blocked = "nexaloak-blocked";

    /// <summary>Inbounds to add.</summary>
    public List<JsonObject> Inbounds { get; } = [];

    /// <summary>Outbounds to add.</summary>
    public List<JsonObject> Outbounds { get; } = [];

    /// <summary>Rules to add before the operator's.</summary>
    public List<JsonObject> Rules { get; } = [];

    /// <summary>The public addresses of this machine and of the servers that it knows.</summary>
    public IEnumerable<string> FleetAddresses => InsideAddresses.SingleAddresses(inside);

    /// <summary>Those at which <see cref="OpenPorts"/> are open over TCP.</summary>
    public IReadOnlyList<string> OpenAddresses { get; } =
        site is { OpenPorts.Length: > 0 } ? [.. InsideAddresses.SingleAddresses(inside).Where(site.MayConnect)] : [];

    /// <summary>The public ports of the fleet's site, in ascending order.</summary>
    public IReadOnlyList<int> OpenPorts { get; } = site?.OpenPorts ?? [];

    /// <summary>The inside networks as JSON.</summary>
    public JsonArray Inside() => inside.ToJson();

    /// <summary>A rule for what came in through the given inbounds.</summary>
    public static JsonObject Rule(IEnumerable<string> inboundTags, string outboundTag) =>
        new() { ["type"] = "field", ["inboundTag"] = inboundTags.ToJson(), ["outboundTag"] = outboundTag };

    /// <summary>The rules that block inside addresses, except for the fleet's site. The first lists all of them.</summary>
    public JsonObject[] BlockInside(IReadOnlyList<string> inboundTags)
    {
        if (OpenAddresses.Count == 0)
        {
            return [Block(inside)];
        }

        // No rule can exempt traffic from a later one without also choosing its outbound, which is the operator's choice.
        (JsonObject otherPorts, JsonObject datagrams) = (Block(inside), Block(OpenAddresses));
        (otherPorts["port"], datagrams["network"]) = (ClosedPorts(), "udp");
        return [otherPorts, datagrams, Block(inside.Where(network => !OpenAddresses.Contains(network.Split('/')[0])))];

        JsonObject Block(IEnumerable<string> networks)
        {
            JsonObject rule = Rule(inboundTags, Blocked);
            rule["ip"] = networks.ToJson();
            return rule;
        }
    }

    private string ClosedPorts() => string.Join(
        ',',
        OpenPorts.Prepend(-1).Zip(OpenPorts.Append(IPEndPoint.MaxPort + 1), (below, above) => (First: below + 1, Last: above - 1))
            .Where(range => range.First <= range.Last)
            .Select(range => FormattableString.Invariant($"{range.First}-{range.Last}")));
}
