using System.Globalization;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>What exit nodes learn about users: whom to let in, and not who that is.</summary>
internal static class ExitUsers
{
    private const int ResetModulus = 65_521;

    /// <summary>A user as an exit node knows it. A field that is not listed here stays on the voters.</summary>
    public static FleetUser Anonymize(FleetUser user) =>
        new()
        {
            Name = user.Number.ToString(CultureInfo.InvariantCulture),
            Number = user.Number,

            // How the user connects, and finds the subscription.
            Id = user.Id,
            Token = user.Token,
            Credentials = user.Credentials,
            LinkSettings = user.LinkSettings,
            LastId = user.LastId,
            LastToken = user.LastToken,
            LastCredentials = user.LastCredentials,
            LastLinkSettings = user.LastLinkSettings,
            LastIdUntilUnixMs = user.LastIdUntilUnixMs,

            // Where and when the user may connect.
            Groups = user.Groups,
            RuleTags = user.RuleTags,
            Devices = user.Devices,
            IsOff = user.IsOff,
            ExpiresUnixMs = user.ExpiresUnixMs,
            HoldMs = user.HoldMs,
            UsedUpUntilUnixMs = user.UsedUpUntilUnixMs,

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
