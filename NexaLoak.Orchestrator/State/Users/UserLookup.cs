namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>Finds the user whom a typed name means.</summary>
internal static class UserLookup
{
    private const int MaxSuggestions = 5;

    /// <summary>The user with exactly this name or label, or else the only one with another spelling; <c>null</c> for none.</summary>
    public static FleetUser? Find(FleetUsers users, string name) =>
        users.Users.GetValueOrDefault(name)
        ?? users.ByNumber.GetValueOrDefault(FleetUsers.NumberIn(name))
        ?? (Similar(users, name) is [{ NeedsExactName: false } only] ? only : null);

    /// <summary>The same, for a user who must exist.</summary>
    /// <exception cref="OperatorException">There is no such user, or the name is ambiguous.</exception>
    public static FleetUser Get(FleetUsers users, string name) =>
        Find(users, name)
        ?? throw OperatorException.NotFound(
            Similar(users, name) is { Length: > 0 } similar
                ? $"There is no user {FleetRules.ToText(name)} in exactly this spelling. Copy the name that you mean: "
                    + $"{string.Join(", ", similar.Select(user => $"'{user.Name}'"))}."
                : UserCommands.NoUser(name)
        );

    private static FleetUser[] Similar(FleetUsers users, string name) =>
        name.Length > FleetLimits.TextLength ? [] : [.. users.Named(name).Take(MaxSuggestions)];
}
