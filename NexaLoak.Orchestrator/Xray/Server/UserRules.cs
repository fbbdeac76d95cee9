using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Server;

/// <summary>The <c>user</c> lists of routing rules. Names and groups become patterns for the marks of a <see cref="UserLabel"/>.</summary>
internal static class UserRules
{
    private const string Pattern = "regexp:";
    private const string Everybody = $"{Pattern}^{FleetUsers.LabelPrefix}";
    private const string BeforeMarks = $@"{Everybody}.*\.(";
    private const string AfterMarks = @")(\.|$)";
    private const int MaxWarnings = 10;

    /// <summary>The rules that have such a list.</summary>
    public static IEnumerable<JsonObject> In(JsonObject root) => root.RoutingRules.Where(rule => ItemsOf(rule).Count > 0);

    /// <summary>The names that may mean a user of the fleet.</summary>
    public static IEnumerable<string> NamesIn(JsonObject root) =>
        In(root)
            .SelectMany(ItemsOf)
            .Where(item => item.Length > 0 && FleetRules.IsText(item) && !IsPattern(item) && GroupOf(item) is null)
            .Except(OwnClients(root));

    public static bool HasGroups(JsonObject root) => In(root).SelectMany(ItemsOf).Any(item => GroupOf(item) is not null);

    /// <summary>Changes an engine's config in place.</summary>
    /// <param name="root">The config.</param>
    /// <param name="tagged">The names for which the fleet tags users.</param>
    /// <param name="engine">The engine.</param>
    /// <exception cref="OperatorException">The engine cannot match patterns.</exception>
    public static void Translate(JsonObject root, IEnumerable<string> tagged, EngineKind engine)
    {
        foreach (JsonObject rule in In(root))
        {
            IReadOnlyList<string> items = ItemsOf(rule);
            string[] groups = [.. items.Select(GroupOf).OfType<string>()];
            if (groups.Any(group => group.StartsWith(FleetUser.Outside)))
            {
                throw OperatorException.Invalid(
                    $"{rule.GetPath()}: a rule cannot match the users outside a group. Put a rule for that group before one for ${{user}}."
                );
            }

            string[] marks = [.. groups.Select(UserLabel.MarkOf), .. items.Intersect(tagged).Select(RuleTags.Of)];
            if (marks.Length == 0)
            {
                continue;
            }

            string pattern = groups.Contains("") ? Everybody : $"{BeforeMarks}{string.Join('|', marks)}{AfterMarks}";
            rule["user"] =
                engine is EngineKind.Xray
                    ? items.Where(item => GroupOf(item) is null).Append(pattern).ToJson()
                    : throw OperatorException.Invalid(
                        $"{rule.GetPath()}: V2Ray cannot apply a rule to a user or a group of the fleet. "
                            + "Remove the rule, or install Xray with 'nexaloak vpn engine install'."
                    );
        }
    }

    /// <summary>The marks that a translated rule matches.</summary>
    public static IEnumerable<string> MarksOf(JsonObject rule) =>
        ItemsOf(rule)
            .Where(item => item.StartsWith(BeforeMarks, StringComparison.Ordinal) && item.EndsWith(AfterMarks, StringComparison.Ordinal))
            .SelectMany(item => item[BeforeMarks.Length..^AfterMarks.Length].Split('|'));

    /// <summary>Whether a rule leads to a blackhole.</summary>
    public static bool Blocks(JsonObject rule, JsonObject root) =>
        root.Objects("outbounds").Any(one => one.Text("tag") == rule.Text("outboundTag") && XrayConfig.ProtocolOf(one) == "blackhole");

    /// <summary>Whether an item is a pattern that matches a label or a client's email.</summary>
    public static bool MatchesPattern(string item, string email)
    {
        try
        {
            return IsPattern(item) && Regex.IsMatch(email, item[Pattern.Length..], RegexOptions.NonBacktracking);
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            // The engine has another syntax, in which the pattern may be valid.
            return true;
        }
    }

    /// <summary>A warning for each item that matches nobody.</summary>
    public static IEnumerable<string> Warnings(JsonObject root, FleetUsers users)
    {
        string[] own = OwnClients(root);
        var marks = new Lazy<HashSet<string>>(() => [.. users.Users.Values.SelectMany(UserLabel.MarksOf)]);
        IEnumerable<string> labels = users.Users.Values.Select(user => UserLabel.Of(new ServedUser(user.Id, user)));
        return (
            from rule in In(root)
            from item in ItemsOf(rule)
            let why = WhyNobody(item)
            where why is not null
            select $"the user '{FleetRules.ToText(item)}' of the rule {rule.GetPath()} matches nobody: {why}."
        ).Take(MaxWarnings);

        bool HasGroup(string group) => group.Length == 0 || marks.Value.Contains(UserLabel.MarkOf(group));

        string? WhyNobody(string item) =>
            GroupOf(item) is { } group ? (HasGroup(group) ? null : "no user is in this group yet")
            : IsPattern(item) && own.Concat(labels).Any(email => MatchesPattern(item, email)) ? null
            : IsPattern(item) ? "patterns do not apply to the names of the fleet's users. Write their names, or ${user:GROUP}"
            : own.Contains(item) || UserLookup.Find(users, item) is not null || marks.Value.Contains(RuleTags.Of(item)) ? null
            : HasGroup(item) ? $"for the group, write ${{user:{item}}}"
            : "the fleet has no user of this name yet";
    }

    private static IReadOnlyList<string> ItemsOf(JsonObject rule) => rule.List("user") ?? [];

    private static bool IsPattern(string item) => item.StartsWith(Pattern, StringComparison.Ordinal);

    private static string? GroupOf(string item) => Placeholders.GroupIn(Placeholders.Whole(item));

    // The clients and accounts that the config itself lists.
    private static string[] OwnClients(JsonObject root) =>
        [
            .. from settings in root.Inbounds.Select(inbound => inbound.Settings)
            from client in settings.SelectMany(list => list.Value as JsonArray ?? []).OfType<JsonObject>().Append(settings)
            let name = client.Text("email") ?? client.Text("user")
            where name is not null && UserSeat.GroupOf(client) is null
            select name,
        ];
}
