using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet;

/// <summary>Turns a command that names some fields of a record into the command that saves the whole record.</summary>
internal static class Patches
{
    /// <summary>The patched user; <c>null</c> when the user does not exist.</summary>
    public static SaveUsers? Expand(FleetData fleet, PatchUser patch, long nowUnixMs) =>
        fleet.Users.Users.TryGetValue(patch.Name, out FleetUser? user)
            ? new SaveUsers { Users = { Apply(user.ToRecord(), patch, nowUnixMs) } }
            : null;

    /// <summary>The patched pool. A pool that does not exist is created.</summary>
    public static SavePool Expand(FleetData fleet, PatchPool patch)
    {
        SavePool save = fleet.Pools.Pools.TryGetValue(patch.Country, out Pool? pool)
            ? pool.ToCommand()
            : new SavePool { Country = patch.Country, Name = patch.DefaultName };
        save.Name = patch.HasName ? patch.Name : save.Name;
        save.Least = patch.HasLeast ? patch.Least : save.Least;
        save.Most = patch.HasMost ? patch.Most : save.Most;
        save.ForUsers = patch.HasForUsers ? patch.ForUsers : save.ForUsers;
        save.Strategy = patch.HasStrategy ? patch.Strategy : save.Strategy;
        return save;
    }

    /// <summary>Changes <paramref name="user"/> in place, and returns it.</summary>
    public static UserRecord Apply(UserRecord user, PatchUser patch, long nowUnixMs)
    {
        if (patch.HasExpiresUnixMs || patch.HasHoldMs)
        {
            (user.ExpiresUnixMs, user.HoldMs) = (patch.ExpiresUnixMs, patch.HoldMs);
        }

        user.IsOff = patch.HasIsOff ? patch.IsOff : user.IsOff;
        user.Note = patch.HasNote ? patch.Note : user.Note;
        user.Devices = patch.HasDevices ? patch.Devices : user.Devices;
        user.Groups = patch.HasGroups ? patch.Groups : user.Groups;
        user.QuotaBytes = patch.HasQuotaBytes ? patch.QuotaBytes : user.QuotaBytes;
        user.ResetDays = patch.HasResetDays ? patch.ResetDays : user.ResetDays;
        user.ResetDayOfMonth = patch.HasResetDays ? 0 : user.ResetDayOfMonth;
        if (patch.ResetsUsage)
        {
            (user.CountedFromUnixMs, user.UsedBytes) = (nowUnixMs, 0);
            (user.TopUpBytes, user.TopUpUntilUnixMs, user.FirstResetUnixMs) = (0, 0, 0);
        }

        // A retried command finds its own UUID, and must not end the grace period of the one before.
        if (patch.NewId.Length > 0 && patch.NewId != user.Id)
        {
            // Subscription URLs of another panel end with the UUID that the user had there.
            user.PanelToken = patch.GraceDays == 0 || user.LastId.Length > 0 ? "" : user.PanelToken;
            (user.LastId, user.LastIdUntilUnixMs) = patch.GraceDays == 0
                ? ("", 0)
                : (user.Id, nowUnixMs + (patch.GraceDays * TimeSpan.MillisecondsPerDay));

            // The old token ends with the old UUID, also when no RenewUser brings a new one.
            (user.LastToken, user.Token) = (patch.GraceDays == 0 ? "" : user.Token, "");
            (patch.GraceDays == 0 ? ProtocolCredentials.None : ProtocolCredentials.Of(user)).WriteAsLastTo(user);
            ProtocolCredentials.None.WriteTo(user);
            (user.LastLinkSettings, user.LinkSettings) = (patch.GraceDays == 0 ? "" : user.LinkSettings, "");
            user.Id = patch.NewId;
        }

        return user;
    }
}
