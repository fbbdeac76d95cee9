using NexaLoak.Orchestrator.Fleet.Traffic;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>Collects the users that one command saves, and writes them at once. The cost does not depend on the other users.</summary>
internal sealed class UserBatch(FleetData fleet, CommandOrigin origin)
{
    private readonly long _nowUnixMs = origin.TimeUnixMs;
    private readonly bool _isEnabled = UserAdministration.IsEnabled(fleet);
    private readonly bool _hasLinkSettings = LinkSettings.IsEnabled(fleet);
    private readonly bool _hasAllProtocols = ProtocolCredentials.AreAllEnabled(fleet);
    private readonly bool _hasPurchases = Purchases.AreEnabled(fleet);
    private readonly bool _hasPlans = PlanCommands.AreEnabled(fleet);
    private readonly bool _carriesUsageOver = FleetTraffic.IsGuarded(fleet);
    private readonly List<ulong> _newDeviceLimits = [];
    private readonly Dictionary<string, FleetUser> _saved = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _newCredentials = new(StringComparer.Ordinal);
    private readonly Dictionary<string, FleetUser> _newNames = new(StringComparer.Ordinal);
    private readonly Dictionary<ulong, UserTraffic> _traffic = [];
    private ulong _numbersGiven = fleet.Users.NumbersGiven;

    /// <summary>The user with exactly this name.</summary>
    public FleetUser? Find(string name) => _saved.GetValueOrDefault(name) ?? fleet.Users.Users.GetValueOrDefault(name);

    /// <summary>A user with any spelling of this name.</summary>
    public FleetUser? FindSimilar(string name) =>
        _newNames.GetValueOrDefault(UserNames.Fold(name)) ?? fleet.Users.Named(name).FirstOrDefault();

    /// <summary>The number for a new user.</summary>
    public ulong NextNumber() => ++_numbersGiven;

    /// <summary>Adds a user, or replaces <paramref name="before"/>.</summary>
    /// <param name="before">The user as the state has it; <c>null</c> for a new one.</param>
    /// <param name="user">The user to store.</param>
    /// <param name="kind">How the history names the change. A new user who is no sale starts without a history.</param>
    /// <returns>The reason to refuse the command; <c>null</c> if there is none.</returns>
    public string? Save(FleetUser? before, FleetUser user, PurchaseKind kind = PurchaseKind.Edit)
    {
        // Earlier versions do not know the other protocols, and all replicas must store and refuse the same.
        if (!_hasAllProtocols)
        {
            user = user with
            {
                Credentials = user.Credentials.OfReleasedProtocols,
                LastCredentials = user.LastCredentials.OfReleasedProtocols,
            };
        }

        foreach (string credential in user.Credentials.Values.Prepend(user.Id))
        {
            if (credential.Length == 0 || (before is not null && Uses(before, credential)))
            {
                continue;
            }

            if (OwnersOf(credential).FirstOrDefault(other => other.Name != user.Name) is { } owner)
            {
                return $"The {(credential == user.Id ? "UUID" : "credential")} of {user.Name} already belongs to {owner.Name}.";
            }

            _newCredentials[credential] = user.Name;
        }

        // Earlier versions do not know these fields, and all replicas must store the same.
        if (!_hasLinkSettings)
        {
            user = user with { LinkSettings = LinkSettings.None, LastLinkSettings = LinkSettings.None };
        }

        if (!_hasPurchases || !FleetRules.IsTime(user.FirstResetUnixMs))
        {
            user = user with { FirstResetUnixMs = 0 };
        }

        // The top-up ends with the present period, also after a change of the schedule.
        user = Purchases.WithTopUp(user, _hasPurchases ? user.ExtraBytesAt(_nowUnixMs) : 0, _nowUnixMs);
        user = WithHistory(before, user, kind);
        if (before is null)
        {
            _newNames[UserNames.Fold(user.Name)] = user;
        }

        if (before?.Devices != user.Devices)
        {
            _newDeviceLimits.Add(user.Number);
        }

        if (before is not null && _carriesUsageOver && (before.ResetDays, before.ResetDayOfMonth) != (user.ResetDays, user.ResetDayOfMonth))
        {
            // An import may change the usage together with the period.
            before = _isEnabled ? before with { UsedBytes = user.UsedBytes } : before;
            UserTraffic? counted = _traffic.GetValueOrDefault(user.Number) ?? fleet.Traffic.Users.GetValueOrDefault(user.Number);
            if (Quota.CarryOver(counted, before, user, _nowUnixMs) is { } carried)
            {
                (_traffic[user.Number], user) = (carried, user with { UsedBytes = 0 });
            }
        }

        // The UUID is the salt of the hardware IDs, and a user without a limit has none.
        if (before is { Devices: > 0 } && (before.Id != user.Id || user.Devices == 0))
        {
            UserTraffic? counted = _traffic.GetValueOrDefault(user.Number) ?? fleet.Traffic.Users.GetValueOrDefault(user.Number);
            if (counted is not null && counted.Slots != DeviceSlots.None)
            {
                _traffic[user.Number] = counted with { Slots = DeviceSlots.None };
            }
        }

        string ruleTags = before?.RuleTags ?? "";
        _saved[user.Name] = user.RuleTags == ruleTags ? user : user with { RuleTags = ruleTags };
        return null;
    }

    /// <summary>The state with the saved users, whose quotas and device limits are checked again.</summary>
    public FleetData ToState()
    {
        FleetTraffic traffic = _traffic.Count == 0 ? fleet.Traffic : fleet.Traffic with { Users = fleet.Traffic.Users.SetItems(_traffic) };
        FleetUsers users = fleet.Users.Set(_saved.Values.Select(user => Quota.Judge(user, traffic, _nowUnixMs)));
        return fleet with
        {
            Traffic = traffic,
            Users = users with { NumbersGiven = _numbersGiven },
            Devices = _isEnabled ? fleet.Devices.Judge(users, _newDeviceLimits) : fleet.Devices.Judge(users),
        };
    }

    private static bool Uses(FleetUser user, string credential) => user.Id == credential || user.Credentials.Values.Contains(credential);

    // Every change of the terms gets an entry, so that nothing stands between an account and its latest one.
    private FleetUser WithHistory(FleetUser? before, FleetUser user, PurchaseKind kind)
    {
        PurchaseHistory history = before?.History ?? default;
        bool isRecorded = before is null
            ? kind is PurchaseKind.Sale
            : AccountTerms.Of(before, _nowUnixMs) != AccountTerms.Of(user, _nowUnixMs);
        return user with
        {
            History = _hasPlans && isRecorded ? history.Add(PurchaseEntry.Of(kind, before, user, fleet.Traffic, origin)) : history,
            Plan = _hasPlans && UserCommands.IsName(user.Plan) ? user.Plan : "",
            TermMs =
                !_hasPlans ? 0
                : before is null && user.TermMs == 0 ? user.HoldMs
                : Math.Clamp(user.TermMs, 0, UserCommands.LongestHoldMs),
        };
    }

    // Earlier versions compare only current UUIDs. Now that callers choose credentials, tokens and previous UUIDs count too.
    private IEnumerable<FleetUser> OwnersOf(string credential)
    {
        IEnumerable<FleetUser> owners = fleet.Users.OwnersOf(credential).Select(user => _saved.GetValueOrDefault(user.Name, user));
        return (_newCredentials.TryGetValue(credential, out string? name) && Find(name) is { } added ? owners.Append(added) : owners).Where(
            user => _isEnabled || user.Id == credential
        );
    }
}
