using System.ComponentModel;
using System.Text.Json.Serialization;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>The v1 parameters for adding and editing a user.</summary>
internal sealed record V1UserQuery(
    string Name,
    [property: Limit("expir", "until", "days", "valid", "duration", "ttl"), Description("Milliseconds since 1970; 0 for never.")]
        long? Expires = null,
    [property: Limit, Description("Milliseconds of access from the first connection.")] long? Hold = null,
    [property: Limit("enable", "disable")] bool? Off = null,
    string? Note = null,
    [property: Limit("device", "limitip", "iplimit", "hwid")] uint? Devices = null,
    [property: Description("Names, separated by commas.")] string? Groups = null,
    [property: Limit("limit", "traffic", "bytes", "total", "volume", "gb"), Description("Bytes per period; 0 for unlimited.")]
        ulong? Quota = null,
    [property: Limit("period"), Description("Days of a quota period.")] uint? Reset = null,
    [property: Description("Instead of expires, text such as '+30d'.")] string? ExpiresText = null,
    [property: Description("Instead of quota, text such as '+10GB'.")] string? QuotaText = null,
    [property: Description("Instead of reset, text such as 'monthly:15'.")] string? ResetText = null,
    [property: Description(ForceRequest.Meaning)] bool? Force = null,
    [property: Description("The plan that a new user buys, or that an existing one remembers.")] string? Plan = null
)
{
    /// <summary>The request with the same meaning.</summary>
    public UserRequest ToRequest()
    {
        // As seconds these are the years 2001 to 2286. As milliseconds they are the spring of 1970.
        if (Expires is >= 1_000_000_000 and < 10_000_000_000 || !FleetRules.IsTime(Expires ?? 0))
        {
            throw OperatorException.Invalid("'expires' must be in milliseconds since 1970, not in seconds, or 0 for never.");
        }

        string[]? groups = Groups?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        double? holdSeconds = (double?)Hold / TimeSpan.MillisecondsPerSecond;
        return new UserRequest(
            Name,
            Timestamp.OrNull(Expires ?? 0),
            holdSeconds,
            !Off,
            Quota,
            Reset,
            Devices,
            groups,
            Note is null ? null : FleetRules.ToText(Note)
        )
        {
            ExpiresText = ExpiresText,
            QuotaText = QuotaText,
            ResetText = ResetText,
            Force = Force,
            Plan = Plan,
            NullFields = Expires == 0 || (Expires is null && Hold == 0) ? [nameof(UserRequest.ExpiresAt)] : [],
        };
    }
}

/// <summary>The v1 parameters for listing users.</summary>
internal sealed record V1ListQuery(
    [property: OneOf("active", "disabled", "expired", "quota_exceeded", "on_hold")] string? State = null,
    string? Group = null,
    string? Search = null,
    bool? Online = null,
    double? ExpiringDays = null,
    double? InactiveDays = null,
    [property: OneOf("name", "created", "expires", "usage", "quota", "lastSeen")] string? Sort = null,
    bool? Descending = null,
    [property: Description("Number of users to skip. Without it and pageSize, the list is not paginated.")] int? Offset = null,
    [property: Description("The size of the page: 1 to 1000.")] int? PageSize = null,
    [property: Description("Whether the text says when each user was last seen.")] bool? Seen = null,
    bool? LowOnData = null
)
{
    /// <summary>The request with the same meaning.</summary>
    public ListUsersRequest ToRequest() =>
        new(State, Group, Search, PageSize)
        {
            Online = Online,
            ExpiringDays = ExpiringDays,
            InactiveDays = InactiveDays,
            LowOnData = LowOnData,
            Sort = Sort,
            Descending = Descending,
            Offset = Offset ?? (PageSize is null ? null : 0),
        };
}

internal sealed record V1RenewQuery(string Name, int Days);

/// <summary>A user in the released JSON form.</summary>
internal class V1User
{
    private readonly UserResponse _user;

    internal V1User(UserResponse user) => _user = user;

    public string Name => _user.Name;
    public string? Id => _user.Uuid;
    public string State => UserText.StateOf(_user);
    public string Added => UserText.Moment(_user.CreatedAt)!;
    public string? Expires => UserText.Moment(_user.ExpiresAt);
    public long? HoldSeconds => (long?)_user.HoldSeconds;
    public IReadOnlyList<string> Groups => _user.Groups;
    public uint? MostDevices => _user.MaxDevices;
    public int? Devices => _user.ConnectedDevices;
    public ulong SentBytes => _user.UploadBytes;
    public ulong ReceivedBytes => _user.DownloadBytes;
    public ulong? QuotaBytes => _user.QuotaBytes;
    public uint? ResetDays => _user.ResetDays;
    public string? Seen => UserText.Moment(_user.LastSeenAt);
    public string Note => _user.Note;
    public uint? ResetDayOfMonth => _user.ResetDayOfMonth;
    public bool Online => _user.Online;
    public string? Plan => _user.Plan;
    public double? TermDays => _user.TermDays;
    public BalanceResponse Balance => _user.Balance;
}

/// <summary>The same with links.</summary>
internal sealed class V1UserDetails : V1User
{
    internal V1UserDetails(UserResponse user)
        : base(user)
    {
        (SubscriptionToken, SubscriptionProblem) = (user.SubscriptionToken, user.SubscriptionProblem);
        (LinkWarning, LinkProblem) = (user.LinkWarning, user.LinkProblem);
        Links = UserText.Links(user).Split('\n');
        Qr = user.Links is [var first, ..] ? QrPicture.Rows(first) : null;
    }

    [JsonPropertyOrder(1)]
    public IReadOnlyList<string> Links { get; }

    [JsonPropertyOrder(2)]
    [Description("The QR code of the first link: one string per row, with 1 for a dark module.")]
    public IReadOnlyList<string>? Qr { get; }

    [JsonPropertyOrder(3)]
    [Description("The secret path of the subscription.")]
    public string? SubscriptionToken { get; }

    [JsonPropertyOrder(4)]
    [Description("Why the fleet serves no subscriptions, and the remedy.")]
    public string? SubscriptionProblem { get; }

    [JsonPropertyOrder(5)]
    [Description("Why the links are about to stop working.")]
    public string? LinkWarning { get; }

    [JsonPropertyOrder(6)]
    [Description("Why the user has no links.")]
    public string? LinkProblem { get; }
}

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(V1UserQuery))]
[JsonSerializable(typeof(V1ListQuery))]
[JsonSerializable(typeof(V1RenewQuery))]
[JsonSerializable(typeof(V1User[]))]
[JsonSerializable(typeof(V1UserDetails))]
internal sealed partial class UsersV1Json : JsonSerializerContext;
