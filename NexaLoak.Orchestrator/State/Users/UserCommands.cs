using System.Buffers;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Users.Input;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>Commands about the users of the VPN services.</summary>
internal static class UserCommands
{
    /// <summary>Users that a fleet has at most.</summary>
    public const int MostUsers = 100_000;

    /// <summary>Users that one command changes at most.</summary>
    public const int MostAtOnce = 1_000;

    /// <summary>Characters of a name at most.</summary>
    public const int NameLength = 64;

    /// <summary>Days of a period at most.</summary>
    public const int MostResetDays = 3_660;

    /// <summary>The longest time that a user may have from the first connection on: a hundred years.</summary>
    public const long LongestHoldMs = 36_525 * TimeSpan.MillisecondsPerDay;

    private const int MostUsersBeforeUpgrade = 20_000;

    private static readonly SearchValues<char> IdCharacters = SearchValues.Create("0123456789abcdef-");

    /// <summary>The number of users that all servers of this fleet accept.</summary>
    public static int MaxUsers(FleetData fleet) => UserAdministration.IsEnabled(fleet) ? MostUsers : MostUsersBeforeUpgrade;

    /// <summary>Whether a text can be a user's name: one line, as people type it.</summary>
    public static bool IsName(string text) => text.Length is > 0 and <= NameLength && FleetRules.IsText(text) && text.Trim() == text;

    /// <summary>An operator adds users, or changes them.</summary>
    public static Transition Save(FleetData fleet, SaveUsers save, CommandOrigin origin)
    {
        // Earlier versions drop the tokens, so until all servers know them this one does too.
        bool hasTokens = CommandKinds.IsAgreed(fleet, Command.KindOneofCase.RenewUser);
        bool isEnabled = UserAdministration.IsEnabled(fleet);
        if (save.Users.Count is 0 or > MostAtOnce
            || !save.Users.All(user => isEnabled ? IsValid(user) : IsSound(user) && (!hasTokens || HasSoundTokens(user))))
        {
            return Transition.Invalid(fleet, "A user's name, UUID, time or note is malformed, or there are too many.");
        }

        var batch = new UserBatch(fleet, origin);
        foreach (UserRecord record in save.Users)
        {
            FleetUser? known = batch.Find(record.Name);
            if (isEnabled && known is null && batch.FindSimilar(record.Name) is { } similar)
            {
                return Transition.AlreadyExists(
                    fleet,
                    Message.Of("similar_user_exists",
                        $"The user {similar.Name:existing} already exists, and {record.Name:name} is another spelling of it. Choose a "
                            + $"different name."));
            }

            // The same command, told twice, finds the user that it has made.
            if (save.AreNew && known is not null && (known.Id != record.Id || (isEnabled && known.Token != record.Token)))
            {
                return Transition.AlreadyExists(fleet,
                    Message.Of("user_exists", $"The user {record.Name:name} already exists. Change it with 'nexaloak users edit'."));
            }

            // A repeated import must not undo the changes since the first one.
            if (save.AreNew && known is not null && CommandKinds.IsAgreed(fleet, Command.KindOneofCase.PatchUser))
            {
                continue;
            }

            FleetUser user = FleetUser.From(record) with
            {
                Number = known?.Number ?? batch.NextNumber(),
                Token = hasTokens ? record.Token : "",
                LastToken = hasTokens ? record.LastToken : "",
                AddedUnixMs = known?.AddedUnixMs ?? origin.TimeUnixMs,
                CountedFromUnixMs = record.CountedFromUnixMs != 0 ? record.CountedFromUnixMs : known?.CountedFromUnixMs ?? origin.TimeUnixMs,
            };
            PurchaseKind kind = known is null ? PurchaseKind.Sale : PurchaseKind.Edit;
            if (batch.Save(known, isEnabled ? user : WithoutNewFields(user), kind) is { } conflict)
            {
                return Transition.Refused(fleet, conflict);
            }
        }

        FleetData next = batch.ToState();
        string remedy = isEnabled ? "Remove some first." : $"Run 'nexaloak upgrade finish' to raise the limit to {MostUsers}.";
        return next.Users.Users.Count > MaxUsers(fleet)
            ? Transition.Refused(fleet, $"A fleet has at most {MaxUsers(fleet)} users. {remedy}")
            : Transition.Accepted(next);
    }

    /// <summary>An operator changes some fields of a user.</summary>
    public static Transition Patch(FleetData fleet, PatchUser patch, CommandOrigin origin) =>
        Patches.Expand(fleet, Purchases.KeepLimit(fleet, patch, origin), origin.TimeUnixMs) is { } save
            ? Save(fleet, save, origin)
            : Transition.NotFound(fleet, NoUser(patch.Name));

    /// <summary>An operator replaces a user's UUID and subscription token.</summary>
    public static Transition Renew(FleetData fleet, RenewUser renew, CommandOrigin origin)
    {
        if (!IsId(renew.NewId) || !IsId(renew.NewToken))
        {
            return Transition.Invalid(fleet, "The new UUID or token is malformed.");
        }

        var patch = new PatchUser { Name = renew.Name, NewId = renew.NewId, GraceDays = renew.GraceDays };
        if (Patches.Expand(fleet, patch, origin.TimeUnixMs) is not { } save)
        {
            return Transition.NotFound(fleet, NoUser(renew.Name));
        }

        save.Users[0].Token = renew.NewToken;
        return Save(fleet, save, origin);
    }

    /// <summary>The error for a name that no user has.</summary>
    public static Message NoUser(string name) =>
        Message.Of("no_user", $"There is no user {FleetRules.ToText(name):name}. 'nexaloak users list' lists all.");

    /// <summary>An operator removes users. Those that are not there are gone already.</summary>
    public static Transition Remove(FleetData fleet, RemoveUsers remove) => remove.Names.Count is 0 or > MostAtOnce
        ? Transition.Refused(fleet, "There are no users to remove, or too many.")
        : Transition.Accepted(Without(fleet, [.. remove.Names.Select(name => fleet.Users.Users.GetValueOrDefault(name)).OfType<FleetUser>()]));

    /// <summary>The state without these users and their traffic.</summary>
    public static FleetData Without(FleetData fleet, FleetUser[] removed)
    {
        ulong[] numbers = Array.ConvertAll(removed, user => user.Number);
        FleetUsers users = fleet.Users.Remove(removed.Select(user => user.Name));
        if (UserAdministration.IsEnabled(fleet))
        {
            // A later request for the removed 'anna' must not reach the separate user 'Anna'.
            users = users.Set(SimilarToRemoved(fleet.Users, users, removed).Select(user => user with { NeedsExactName = true }));
        }

        return fleet with
        {
            Users = users,
            Traffic = fleet.Traffic with { Users = fleet.Traffic.Users.RemoveRange(numbers) },
            Devices = UserAdministration.IsEnabled(fleet)
                ? fleet.Devices.Judge(users, fleet.Devices.Refused.IsEmpty ? [] : numbers)
                : fleet.Devices.Judge(users),
        };
    }

    /// <summary>Whether all fields are well-formed, including those that need <see cref="UserAdministration"/>.</summary>
    public static bool IsValid(UserRecord user) =>
        IsSound(user)
        && HasSoundTokens(user)
        && user is { ResetDayOfMonth: 0 } or { ResetDayOfMonth: <= ResetSchedule.LastDay, ResetDays: 0 }
        && (user.VmessId.Length == 0 || IsId(user.VmessId))
        && FleetRules.IsText(user.TrojanPassword)
        && FleetRules.IsText(user.ShadowsocksPassword)
        && (user.LastVmessId.Length == 0 || IsId(user.LastVmessId))
        && FleetRules.IsText(user.LastTrojanPassword)
        && FleetRules.IsText(user.LastShadowsocksPassword);

    /// <summary>Whether a text can be the groups of a user: names in ascending order, with commas between them.</summary>
    public static bool AreGroups(string text) => text.Length == 0 || (text.Length <= FleetLimits.TextLength
        && text.Split(',') is var names && names.All(FleetRules.IsName) && names.SequenceEqual(names.Distinct().Order(StringComparer.Ordinal)));

    // Searches from the smaller side.
    private static IEnumerable<FleetUser> SimilarToRemoved(FleetUsers before, FleetUsers rest, FleetUser[] removed) =>
        removed.Length <= rest.Users.Count
            ? removed.Select(user => UserNames.Fold(user.Name)).Distinct().SelectMany(rest.Named)
            : rest.Users.Values.Where(user => before.Named(user.Name).Any(other => !rest.ByNumber.ContainsKey(other.Number)));

    // Earlier versions do not know these fields, and all replicas must store the same.
    private static FleetUser WithoutNewFields(FleetUser user) =>
        user with
        {
            ResetDayOfMonth = 0, Credentials = ProtocolCredentials.None, LastCredentials = ProtocolCredentials.None, NeedsExactName = false,
        };

    private static bool IsSound(UserRecord user) => IsName(user.Name) && IsId(user.Id) && (user.LastId.Length == 0 ? user.LastIdUntilUnixMs == 0 : IsId(user.LastId))
        && FleetRules.IsTime(user.ExpiresUnixMs) && FleetRules.IsTime(user.LastIdUntilUnixMs) && FleetRules.IsTime(user.CountedFromUnixMs) && FleetRules.IsText(user.Note)
        && AreGroups(user.Groups) && user.HoldMs is >= 0 and <= LongestHoldMs && user.ResetDays <= MostResetDays && FleetRules.IsText(user.PanelToken);

    private static bool HasSoundTokens(UserRecord user) => IsToken(user, user.Token) && IsToken(user, user.LastToken);

    private static bool IsToken(UserRecord user, string token) =>
        token.Length == 0 || (IsId(token) && token != user.Id && token != user.LastId);

    // A UUID as Guid.ToString writes it.
    private static bool IsId(string text) =>
        text.Length == 36 && (text[8], text[13], text[18], text[23]) is ('-', '-', '-', '-') && text.Count('-') == 4
        && !text.ContainsAnyExcept(IdCharacters);
}
