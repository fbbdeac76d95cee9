using System.Globalization;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>What exit nodes learn about users: whom to let in, and not who that is.</summary>
internal static class ExitUsers
{
    private const int ResetModulus = 65_521;

    /// <summary>A user as an exit node knows it.</summary>
    public static FleetUser Anonymize(FleetUser user) =>
        user with
        {
            Name = user.Number.ToString(CultureInfo.InvariantCulture),
            NeedsExactName = false,
            Note = "",
            AddedUnixMs = 0,
            QuotaBytes = 0,
            TopUpBytes = 0,
            TopUpUntilUnixMs = 0,
            FirstResetUnixMs = 0,
            ResetDays = 0,
            ResetDayOfMonth = 0,
            UsedBytes = 0,

            // This shows a reset, but not when the user was added.
            CountedFromUnixMs = user.CountedFromUnixMs % ResetModulus,

            // A signed token contains the name.
            PanelToken = user.HasSignedTokens
                ? (SignedSubscription.Parse(user.PanelToken) with { Sample = "", Name = "" }).ToString()
                : user.PanelToken,
        };

    /// <summary>What an exit node that has <paramref name="known"/> lacks, in parts that are created when they are enumerated.</summary>
    public static IEnumerable<UsersChange> Changes(FleetUsers known, FleetUsers users, int usersPerPart) =>
        users
            .ChangesSince(known)
            .Select(user =>
                (Before: user.Before is null ? null : Anonymize(user.Before), After: user.After is null ? null : Anonymize(user.After))
            )
            .Where(user => user.Before != user.After)
            .Chunk(usersPerPart)
            .Select(part => new UsersChange
            {
                Saved = { part.Select(user => user.After?.ToRecord()).OfType<UserRecord>() },
                Removed = { part.Where(user => user.After is null).Select(user => user.Before!.Name) },
            });
}
