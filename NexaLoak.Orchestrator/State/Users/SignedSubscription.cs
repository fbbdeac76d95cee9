using System.Globalization;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>The <see cref="FleetUser.PanelToken"/> of a user whose panel signed subscription URLs instead of storing them.</summary>
/// <param name="SinceSeconds">Older tokens were revoked, or belonged to an earlier user.</param>
/// <param name="UserId">The user's number in the panel; empty if its tokens have only names.</param>
/// <param name="KeyId">Identifies the panel's key; empty if the imported file did not contain it.</param>
/// <param name="Sample">One valid token, which identifies the key when the operator supplies it later; empty for none.</param>
internal readonly record struct SignedSubscription(long SinceSeconds, string UserId, string KeyId, string Sample)
{
    /// <summary>Reads what <see cref="ToString"/> wrote. A malformed time admits no token.</summary>
    public static SignedSubscription Parse(string panelToken)
    {
        string[] parts = panelToken[1..].Split(',');
        long since = long.TryParse(parts[0], CultureInfo.InvariantCulture, out long seconds) ? seconds : long.MaxValue;
        return new(since, parts.ElementAtOrDefault(1) ?? "", parts.ElementAtOrDefault(2) ?? "", parts.ElementAtOrDefault(3) ?? "");
    }

    /// <summary>The <see cref="FleetUser.PanelKey"/> for a user's number in the panel.</summary>
    public static string IndexKey(string userId) => userId.Length == 0 ? "" : FleetUser.Signed + userId;

    /// <inheritdoc/>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{FleetUser.Signed}{SinceSeconds},{UserId},{KeyId},{Sample}").TrimEnd(',');
}
