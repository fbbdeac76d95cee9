using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Features.Vpn.Merging;

/// <summary>What nexaloak adds to a configuration.</summary>
/// <param name="inside">The inside networks.</param>
internal sealed class GuardedConfiguration(IReadOnlyList<string> inside)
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

    /// <summary>The inside networks as JSON.</summary>
    public JsonArray Inside() => inside.ToJson();

    /// <summary>A rule for what came in through the given inbounds.</summary>
    public static JsonObject Rule(IEnumerable<string> inboundTags, string outboundTag) =>
        new() { ["type"] = "field", ["inboundTag"] = inboundTags.ToJson(), ["outboundTag"] = outboundTag };

    /// <summary>Such a rule for inside addresses.</summary>
    public JsonObject BlockInside(IEnumerable<string> inboundTags)
    {
        JsonObject rule = Rule(inboundTags, Blocked);
        rule["ip"] = Inside();
        return rule;
    }
}
