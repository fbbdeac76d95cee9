using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Features.Vpn.Merging;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Features.Vpn.Impact;

/// <summary>A routing rule that selects all traffic of certain clients. The check user is not among them, so no check tests it.</summary>
/// <param name="Text">The rule and its outbound as JSON, which may hold secrets.</param>
/// <param name="Condition">The setting that selects the clients.</param>
/// <param name="BlocksEveryone">Whether it sends all users of the fleet to a blackhole.</param>
internal sealed record ClientRule(string Text, string Condition, bool BlocksEveryone)
{
    private const string Pattern = "regexp:";

    // The engine knows the fleet's users by labels of this form, so only a pattern can name them.
    private const string Label = $"{FleetUsers.LabelPrefix}1-0123abcd";

    private static readonly string[] ClientKeys = ["user", "source", "sourceIP", "sourcePort"];
    private static readonly string[] DestinationKeys = ["domain", "domains", "ip", "port", "protocol"];

    /// <summary>Those of a config that may apply to the fleet's users.</summary>
    public static IEnumerable<ClientRule> In(JsonObject root) =>
        from rule in root.Part("routing").Items("rules").OfType<JsonObject>()
        let condition = Array.Find(ClientKeys, rule.ContainsKey)
        where condition is not null && !DestinationKeys.Any(rule.ContainsKey) && rule.List("user")?.Any(MatchesLabel) != false
        let outbound = root.Items("outbounds").OfType<JsonObject>().FirstOrDefault(one => one.Text("tag") == rule.Text("outboundTag"))
        select new ClientRule(
            $"{rule.ToJsonString()}{outbound?.ToJsonString()}",
            condition,
            outbound is not null
                && CheckAccess.ProtocolOf(outbound) == "blackhole"
                && rule.All(setting => setting.Key is "type" or "user" or "outboundTag" or "ruleTag")
        );

    private static bool MatchesLabel(string user)
    {
        try
        {
            return user.StartsWith(Pattern, StringComparison.Ordinal)
                && Regex.IsMatch(Label, user[Pattern.Length..], RegexOptions.NonBacktracking);
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            // The engine has another syntax, in which the pattern may be valid.
            return true;
        }
    }
}
