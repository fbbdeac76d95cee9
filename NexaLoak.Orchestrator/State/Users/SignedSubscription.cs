using System.Globalization;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>The <see cref="FleetUser.PanelToken"/> of a user whose panel signed subscription URLs instead of storing them.</summary>
/// <param name="SinceSeconds">Older tokens were revoked, or belonged to an earlier user.</param>
/// <param name="UserId">The user's number in the panel; empty if its tokens have only names.</param>
/// <param name="KeyId">Identifies the panel's key; empty if the imported file did not contain it.</param>
/// <param name="Sample">One valid token, which identifies the key when the operator supplies it later; empty for none.</param>
internal readonly record struct SignedSubscription(long SinceSeconds, string UserId, string KeyId, string Sample)
{
    private const int Parts = 5;

    /// <summary>The name that the user had before the first rename; empty if there was none. Tokens contain it.</summary>
    public string Name { get; init; } = "";

    /// <summary>Reads what <see cref="ToString"/> wrote. A malformed time admits no token.</summary>
    public static SignedSubscription Parse(string panelToken)
    {
        string[] parts = panelToken[1..].Split(',', Parts);
        long since = long.TryParse(parts[0], CultureInfo.InvariantCulture, out long seconds) ? seconds : long.MaxValue;
        return new(since, parts.ElementAtOrDefault(1) ?? "", parts.ElementAtOrDefault(2) ?? "", parts.ElementAtOrDefault(3) ?? "")
        {
            Name = parts.ElementAtOrDefault(4) ?? "",
        };
    }

    /// <summary>The name by which signed tokens find a user.</summary>
    public static string NameOf(FleetUser user) => user.HasSignedTokens && Parse(user.PanelToken).Name is [_, ..] name ? name : user.Name;

    /// <summary>The panel token for a renamed user whom signed tokens find by this name. Other kinds of token stay unchanged.</summary>
    public static string WithName(string panelToken, string name) =>
        panelToken.StartsWith(FleetUser.Signed) ? (Parse(panelToken) with { Name = name }).ToString() : panelToken;

    /// <summary>The key under which a renamed user's <see cref="NameOf"/> is indexed.</summary>
    public static string NameKey(string name) => $"{FleetUser.Signed},{UserNames.Fold(name)}";

    /// <summary>The <see cref="FleetUser.PanelKey"/> for a user's number in the panel.</summary>
    public static string IndexKey(string userId) => userId.Length == 0 ? "" : FleetUser.Signed + userId;

    /// <inheritdoc/>
    public override string ToString()
    {
        string text = string.Create(CultureInfo.InvariantCulture, $"{FleetUser.Signed}{SinceSeconds},{UserId},{KeyId},{Sample}");
        return Name.Length == 0 ? text.TrimEnd(',') : $"{text},{Name}";
    }
}
