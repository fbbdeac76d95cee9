using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>Finds routing rules that name a missing inbound or outbound. The engines accept such a rule.</summary>
internal static class UnknownTags
{
    private const int MaxWarnings = 10;

    public static IEnumerable<string> Warnings(JsonObject root)
    {
        // Reverse proxies, DNS, the API and loopback outbounds define tags too.
        HashSet<string> known = [.. root.Where(part => part.Value != root["routing"]).SelectMany(part => TagsIn(part.Value))];
        return (
            from rule in root.RoutingRules
            from tag in (rule.List("inboundTag") ?? []).Append(rule.Text("outboundTag"))
            where tag is [_, ..] && !known.Contains(tag)
            let similar = known.FirstOrDefault(other => other.Equals(tag, StringComparison.OrdinalIgnoreCase))
            select $"the rule {rule.GetPath()} cannot work, because nothing has the tag '{FleetRules.ToText(tag)}'. "
                + (similar is null ? "Correct or remove it." : $"Write '{FleetRules.ToText(similar)}'.")
        ).Take(MaxWarnings);
    }

    private static IEnumerable<string> TagsIn(JsonNode? node) =>
        node switch
        {
            JsonArray items => items.SelectMany(TagsIn),
            JsonObject fields => fields
                .SelectMany(field => TagsIn(field.Value))
                .Append(fields.Text("tag") ?? fields.Text("inboundTag") ?? ""),
            _ => [],
        };
}
