using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>Somebody who may use the VPN services.</summary>
internal sealed record FleetUser
{
    /// <summary>What the operator calls the user.</summary>
    public required string Name { get; init; }

    /// <summary>What the engines and their logs know the user by.</summary>
    public required ulong Number { get; init; }

    /// <summary>The UUID that lets the user in.</summary>
    public required string Id { get; init; }

    /// <summary>Since when there is this user.</summary>
    public long AddedUnixMs { get; init; }

    /// <summary>Until when the user is let in; 0 for ever.</summary>
    public long ExpiresUnixMs { get; init; }

    /// <summary>Whether the operator keeps the user out for now.</summary>
    public bool IsOff { get; init; }

    /// <summary>The operator's note.</summary>
    public string Note { get; init; } = "";

    /// <summary>The UUID from before; empty for none.</summary>
    public string LastId { get; init; } = "";

    /// <summary>Until when that one lets the user in, too.</summary>
    public long LastIdUntilUnixMs { get; init; }

    /// <summary>The secret in the subscription URL; empty for a user whose URL has the UUID, as before there were tokens.</summary>
    public string Token { get; init; } = "";

    /// <summary>The <see cref="Token"/> that belonged to <see cref="LastId"/>.</summary>
    public string LastToken { get; init; } = "";

    /// <summary>The path of the subscription.</summary>
    public string SubscriptionToken => Token.Length > 0 ? Token : Id;

    /// <summary>The path of the subscription before the last renewal; empty for none.</summary>
    public string LastSubscriptionToken => LastToken.Length > 0 ? LastToken : LastId;

    /// <summary>The groups that the user belongs to, in ascending order, with commas between them.</summary>
    public string Groups { get; init; } = "";

    /// <summary>The <see cref="Users.RuleTags"/> of the names by which routing rules mean this user, with commas between them.</summary>
    public string RuleTags { get; init; } = "";

    /// <summary>From how many addresses the user may be connected at the same time; 0 for any number.</summary>
    public uint Devices { get; init; }

    /// <summary>How long the user's time will last once the first connection has come; 0 for a time that runs.</summary>
    public long HoldMs { get; init; }

    /// <summary>How much the user may take in a period, in bytes; 0 for no limit.</summary>
    public ulong QuotaBytes { get; init; }

    /// <summary>Data beyond the quota for one period: a top-up, or what was left at a renewal.</summary>
    public ulong TopUpBytes { get; init; }

    /// <summary>When the period of <see cref="TopUpBytes"/> ends by itself; 0 for never.</summary>
    public long TopUpUntilUnixMs { get; init; }

    /// <summary>When scheduled resets resume after an early renewal; 0 if they count from <see cref="CountedFromUnixMs"/>.</summary>
    public long FirstResetUnixMs { get; init; }

    /// <summary>The name of the plan that a renewal repeats; empty for none. The plan may have been removed.</summary>
    public string Plan { get; init; } = "";

    /// <summary>The time of the last sale or renewal, which a renewal without a plan repeats; 0 if it is unknown.</summary>
    public long TermMs { get; init; }

    /// <summary>The last purchases.</summary>
    public PurchaseHistory History { get; init; }

    /// <summary>Days of a period; 0 for one that never ends.</summary>
    public uint ResetDays { get; init; }

    /// <summary>The day of each month, 1 to 31 in UTC, on which the usage is reset; 0 for none.</summary>
    public uint ResetDayOfMonth { get; init; }

    /// <summary>The credentials that differ from <see cref="Id"/>, and end with it.</summary>
    public ProtocolCredentials Credentials { get; init; } = ProtocolCredentials.None;

    /// <summary>The <see cref="Credentials"/> that belonged to <see cref="LastId"/>.</summary>
    public ProtocolCredentials LastCredentials { get; init; } = ProtocolCredentials.None;

    /// <summary>The flow and cipher of the links that another panel gave the user. They end with <see cref="Id"/>.</summary>
    public LinkSettings LinkSettings { get; init; } = LinkSettings.None;

    /// <summary>The <see cref="LinkSettings"/> that belonged to <see cref="LastId"/>.</summary>
    public LinkSettings LastLinkSettings { get; init; } = LinkSettings.None;

    /// <summary>Whether only the exact name finds the user, because another spelling belonged to a removed user.</summary>
    public bool NeedsExactName { get; init; }

    /// <summary>What the user had taken of it when the fleet took over from another panel.</summary>
    public ulong UsedBytes { get; init; }

    /// <summary>Since when the limit counts: the first period begins then.</summary>
    public long CountedFromUnixMs { get; init; }

    /// <summary>Until when the user is kept out, since the limit is used up.</summary>
    public long UsedUpUntilUnixMs { get; init; }

    /// <summary>How <see cref="PanelToken"/> begins where the panel has signed its addresses. The time follows from which on they count, in seconds.</summary>
    public const char Signed = '*';

    /// <summary>Before the name of a group, it stands for all users who are not in that group.</summary>
    public const char Outside = '!';

    /// <summary>By which part of a path another panel knew the user's subscription; empty for none.</summary>
    public string PanelToken { get; init; } = "";

    /// <summary>Whether the panel has signed the addresses of the user's subscription: then only who knows its key can tell them.</summary>
    public bool HasSignedTokens => PanelToken.StartsWith(Signed);

    /// <summary>The text under which the user's subscription in another panel is indexed; empty for none.</summary>
    public string PanelKey => HasSignedTokens ? SignedSubscription.IndexKey(SignedSubscription.Parse(PanelToken).UserId) : PanelToken;

    /// <summary>The current UUID or password for a protocol, whose name is in lower case.</summary>
    public string CredentialFor(string protocol) => Credentials.For(protocol, Id);

    /// <summary>Whether a token that opens the user's subscription is the fleet's own, and not that of another panel.</summary>
    public bool HasOwnToken(string token) => token == SubscriptionToken || token == LastSubscriptionToken;

    /// <summary>Whether the address still counts that another panel gave the user: it ends with the UUID that the user had then.</summary>
    public bool HasPanelToken(long nowUnixMs) => PanelToken.Length > 0 && (LastId.Length == 0 || nowUnixMs < LastIdUntilUnixMs);

    /// <summary>Whether the user is in a group, or is not if <see cref="Outside"/> precedes it. An empty name means everybody.</summary>
    public bool IsIn(string group) =>
        group is [Outside, .. var other] ? !IsIn(other) : group.Length == 0 || Groups.Split(',').Contains(group);

    /// <summary>Whether the services let the user in.</summary>
    public bool IsServed(long nowUnixMs) => !IsOff && !IsExpired(nowUnixMs) && !IsUsedUp(nowUnixMs);

    /// <summary>Whether the user has taken all that there is for the period.</summary>
    public bool IsUsedUp(long nowUnixMs) => nowUnixMs < UsedUpUntilUnixMs;

    /// <summary>Whether the user's time is over.</summary>
    public bool IsExpired(long nowUnixMs) => ExpiresUnixMs != 0 && nowUnixMs >= ExpiresUnixMs;

    /// <summary>The time that is left or prepaid; <c>null</c> for a user who never expires.</summary>
    public long? TimeLeftMs(long nowUnixMs) => HoldMs > 0 ? HoldMs : ExpiresUnixMs == 0 ? null : Math.Max(ExpiresUnixMs - nowUnixMs, 0);

    /// <summary><see cref="TopUpBytes"/>, unless their period has ended.</summary>
    public ulong ExtraBytesAt(long nowUnixMs) => TopUpUntilUnixMs == 0 || nowUnixMs < TopUpUntilUnixMs ? TopUpBytes : 0;

    /// <summary>The user after the first use: an on-hold period starts to run.</summary>
    public FleetUser Activated(long nowUnixMs) => HoldMs == 0 ? this : this with { HoldMs = 0, ExpiresUnixMs = nowUnixMs + HoldMs };

    /// <summary>What a snapshot holds of it.</summary>
    public UserRecord ToRecord() => Credentials.WriteTo(LastCredentials.WriteAsLastTo(new()
    {
        Name = Name,
        Number = Number,
        Id = Id,
        AddedUnixMs = AddedUnixMs,
        ExpiresUnixMs = ExpiresUnixMs,
        IsOff = IsOff,
        Note = Note,
        LastId = LastId,
        Token = Token,
        LastToken = LastToken,
        LastIdUntilUnixMs = LastIdUntilUnixMs,
        Groups = Groups,
        RuleTags = RuleTags,
        Devices = Devices,
        HoldMs = HoldMs,
        QuotaBytes = QuotaBytes,
        TopUpBytes = TopUpBytes,
        TopUpUntilUnixMs = TopUpUntilUnixMs,
        FirstResetUnixMs = FirstResetUnixMs,
        Plan = Plan,
        TermMs = TermMs,
        History = History.ToBytes(),
        ResetDays = ResetDays,
        ResetDayOfMonth = ResetDayOfMonth,
        LinkSettings = LinkSettings.Text,
        LastLinkSettings = LastLinkSettings.Text,
        NeedsExactName = NeedsExactName,
        UsedBytes = UsedBytes,
        PanelToken = PanelToken,
        CountedFromUnixMs = CountedFromUnixMs,
        UsedUpUntilUnixMs = UsedUpUntilUnixMs,
    }));

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static FleetUser From(UserRecord record) => new()
    {
        Name = record.Name,
        Number = record.Number,
        Id = record.Id,
        AddedUnixMs = record.AddedUnixMs,
        ExpiresUnixMs = record.ExpiresUnixMs,
        IsOff = record.IsOff,
        Note = record.Note,
        LastId = record.LastId,
        Token = record.Token,
        LastToken = record.LastToken,
        LastIdUntilUnixMs = record.LastIdUntilUnixMs,
        Groups = record.Groups,
        RuleTags = record.RuleTags,
        Devices = record.Devices,
        HoldMs = record.HoldMs,
        QuotaBytes = record.QuotaBytes,
        TopUpBytes = record.TopUpBytes,
        TopUpUntilUnixMs = record.TopUpUntilUnixMs,
        FirstResetUnixMs = record.FirstResetUnixMs,

        // Many users share few plans.
        Plan = record.Plan.Length == 0 ? "" : string.Intern(record.Plan),
        TermMs = record.TermMs,
        History = PurchaseHistory.From(record.History),
        ResetDays = record.ResetDays,
        ResetDayOfMonth = record.ResetDayOfMonth,
        Credentials = ProtocolCredentials.Of(record),
        LastCredentials = ProtocolCredentials.LastOf(record),
        LinkSettings = LinkSettings.Parse(record.LinkSettings),
        LastLinkSettings = LinkSettings.Parse(record.LastLinkSettings),
        NeedsExactName = record.NeedsExactName,
        UsedBytes = record.UsedBytes,
        PanelToken = record.PanelToken,
        CountedFromUnixMs = record.CountedFromUnixMs,
        UsedUpUntilUnixMs = record.UsedUpUntilUnixMs,
    };
}
