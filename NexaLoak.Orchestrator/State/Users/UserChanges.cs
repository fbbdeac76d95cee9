using System.Security.Cryptography;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>Applies one change to one user or many. Extensions are relative, so concurrent ones add up.</summary>
internal static class UserChanges
{
    /// <summary>The length of a renewal's seed.</summary>
    public const int SeedBytes = 32;

    private static readonly long MaxUnixMs = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    /// <summary>Changes all the users of the command, or none.</summary>
    public static Transition Change(FleetData fleet, ChangeUsers change, CommandOrigin origin)
    {
        if (change.AddMs < 0 && !CommandKinds.IsAgreed(fleet, Command.KindOneofCase.RenameUser))
        {
            return Transition.Invalid(fleet, "Time can be taken back only after 'nexaloak upgrade finish'.");
        }

        if (
            change.AddMs is < -UserCommands.LongestHoldMs or > UserCommands.LongestHoldMs
            || change.Selection?.Steps.Count > UserCommands.MostUsers
        )
        {
            return Transition.Invalid(fleet, "The extension is out of range, or there are too many users.");
        }

        string name = change.Patch?.Name ?? "";
        if (change.Selection is null && !fleet.Users.Users.ContainsKey(name))
        {
            return Transition.NotFound(fleet, UserCommands.NoUser(name));
        }

        if (PlanCommands.AreEnabled(fleet) && change.Plan.Length > 0 && fleet.FindPlan(change.Plan) is null)
        {
            return Transition.NotFound(fleet, PlanCommands.NoPlan(change.Plan));
        }

        FleetUser[] users = change.Selection is { } selection ? Select(fleet, selection) : [fleet.Users.Users[name]];
        long now = origin.TimeUnixMs;
        if (change.ExpectedState.Length > 0 && Array.Find(users, user => UserStates.Of(user, now) != change.ExpectedState) is { } other)
        {
            return Transition.Refused(fleet, $"The state of {other.Name} has just changed, so nothing was done. Try again.");
        }

        return change.Removes
            ? Transition.Accepted(UserCommands.Without(fleet, users))
            : Save(fleet, users, user => Purchases.Apply(fleet, user, change, now).ToRecord(), origin, Purchases.KindOf(change));
    }

    /// <summary>Renews all the users of the command, or none.</summary>
    public static Transition Renew(FleetData fleet, RenewUsers renew, CommandOrigin origin) =>
        renew is { Seed.Length: SeedBytes, Selection.Steps.Count: <= UserCommands.MostUsers }
            ? Save(fleet, Select(fleet, renew.Selection), user => Renew(user, renew, origin.TimeUnixMs), origin, PurchaseKind.Edit)
            : Transition.Invalid(fleet, "The seed or the selection of the renewal is malformed.");

    private static UserRecord Renew(FleetUser user, RenewUsers renew, long nowUnixMs)
    {
        byte[] random = HMACSHA256.HashData(renew.Seed.Span, BitConverter.GetBytes(user.Number));
        var patch = new PatchUser { NewId = ToUuid(random.AsSpan(0, 16)), GraceDays = renew.GraceDays };
        UserRecord renewed = Patches.Apply(user.ToRecord(), patch, nowUnixMs);
        renewed.Token = ToUuid(random.AsSpan(16));
        return renewed;
    }

    /// <summary>The user after the change.</summary>
    public static FleetUser Apply(FleetUser user, ChangeUsers change, long nowUnixMs) =>
        FleetUser.From(Apply(user.ToRecord(), change, nowUnixMs));

    /// <summary>Changes <paramref name="user"/> in place, and returns it.</summary>
    public static UserRecord Apply(UserRecord user, ChangeUsers change, long nowUnixMs)
    {
        user = change.Patch is { } patch ? Patches.Apply(user, patch, nowUnixMs) : user;
        user.ResetDayOfMonth = change.HasResetDayOfMonth ? change.ResetDayOfMonth : user.ResetDayOfMonth;
        user.ResetDays = change.ResetDayOfMonth > 0 ? 0 : user.ResetDays;
        user.Id = change.HasId ? change.Id : user.Id;
        user.VmessId = change.HasVmessId ? change.VmessId : user.VmessId;
        user.TrojanPassword = change.HasTrojanPassword ? change.TrojanPassword : user.TrojanPassword;
        user.ShadowsocksPassword = change.HasShadowsocksPassword ? change.ShadowsocksPassword : user.ShadowsocksPassword;
        ProtocolCredentials.Of(user).With(change.Credentials).WriteTo(user);
        if (change.AddMs > 0 && user.HoldMs > 0)
        {
            user.HoldMs = Math.Min(user.HoldMs + change.AddMs, UserCommands.LongestHoldMs);
        }

        if (change.AddMs > 0 && user.ExpiresUnixMs > 0)
        {
            user.ExpiresUnixMs = Math.Min(Math.Max(user.ExpiresUnixMs, nowUnixMs) + change.AddMs, MaxUnixMs);
        }

        if (change.AddMs < 0)
        {
            Shorten(user, -change.AddMs, nowUnixMs);
        }

        if (user.QuotaBytes is > 0 and < long.MaxValue)
        {
            user.QuotaBytes += Math.Min(change.AddBytes, long.MaxValue - user.QuotaBytes);
        }

        return user;
    }

    // Zero means unlimited, so an account that has no time left expires instead.
    private static void Shorten(UserRecord user, long ms, long nowUnixMs) =>
        (user.ExpiresUnixMs, user.HoldMs) =
            user.HoldMs > ms ? (user.ExpiresUnixMs, user.HoldMs - ms)
            : user.HoldMs > 0 ? (Math.Max(nowUnixMs, 1), 0)
            : user.ExpiresUnixMs > 0 ? (Math.Max(user.ExpiresUnixMs - ms, 1), 0)
            : (0L, 0L);

    // Marks it as random: version 4.
    private static string ToUuid(Span<byte> random)
    {
        (random[6], random[8]) = ((byte)((random[6] & 0x0f) | 0x40), (byte)((random[8] & 0x3f) | 0x80));
        return new Guid(random, bigEndian: true).ToString();
    }

    private static FleetUser[] Select(FleetData fleet, UserSelection selection) =>
        [.. selection.Numbers().Distinct().Select(number => fleet.Users.ByNumber.GetValueOrDefault(number)).OfType<FleetUser>()];

    private static Transition Save(
        FleetData fleet,
        FleetUser[] users,
        Func<FleetUser, UserRecord> change,
        CommandOrigin origin,
        PurchaseKind kind
    )
    {
        var batch = new UserBatch(fleet, origin);
        foreach (FleetUser user in users)
        {
            UserRecord changed = change(user);
            if (!UserCommands.IsValid(changed))
            {
                return Transition.Invalid(fleet, $"A new value for {user.Name} is malformed or out of range, so nothing was done.");
            }

            if (batch.Save(user, FleetUser.From(changed), kind) is { } conflict)
            {
                return Transition.Refused(fleet, conflict);
            }
        }

        return Transition.Accepted(batch.ToState());
    }
}
