using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Xray.Links;

/// <summary>A routing rule that selects all traffic of certain clients. The check user is not among them, so no check tests it.</summary>
/// <param name="Text">The rule and its outbound as JSON, which may hold secrets.</param>
/// <param name="Condition">The setting that selects the clients.</param>
/// <param name="BlocksEveryone">Whether it sends all users of the fleet to a blackhole.</param>
internal sealed record ClientRule(string Text, string Condition, bool BlocksEveryone)
{
    // The engine knows the fleet's users by labels of this form.
    private const string Label = $"{FleetUsers.LabelPrefix}1-0123abcd";

    private static readonly string[] ClientKeys = ["user", "source", "sourceIP", "sourcePort"];
    private static readonly string[] DestinationKeys = ["domain", "domains", "ip", "port", "protocol"];

    /// <summary>Those of a config that may apply to the fleet's users.</summary>
    public static IEnumerable<ClientRule> In(JsonObject root) =>
        from rule in root.RoutingRules
        let condition = Array.Find(ClientKeys, rule.ContainsKey)
        where condition is not null && !DestinationKeys.Any(rule.ContainsKey) && rule.List("user")?.Any(MatchesLabel) != false
        let outbound = root.Objects("outbounds").FirstOrDefault(one => one.Text("tag") == rule.Text("outboundTag"))
        select new ClientRule(
            $"{rule.ToJsonString()}{outbound?.ToJsonString()}",
            condition,
            UserRules.Blocks(rule, root)
                && rule.All(setting => setting.Key.ToLowerInvariant() is "type" or "user" or "outboundtag" or "ruletag")
        );

    private static bool MatchesLabel(string user) => user == "${user}" || UserRules.MatchesPattern(user, Label);
}
