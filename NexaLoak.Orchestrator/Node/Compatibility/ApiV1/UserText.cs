using System.Globalization;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>Renders a user as v1 text.</summary>
internal static class UserText
{
    /// <summary>Begins the line after a new user's links that says why there is no subscription.</summary>
    public const string NoSubscription = "There is no subscription. ";

    /// <summary>Begins the last line of an answer whose links are about to change.</summary>
    public const string Warning = "Warning: ";

    /// <summary>An answer with links, followed by the warning about them if there is one.</summary>
    public static string WithWarning(UserResponse user, string answer) =>
        (user.LinkWarning is { } warning ? $"{answer}\n{Warning}{warning}" : answer) + WarnOfDevices(user.DeviceWarnings);

    /// <summary>A further line that says where a new device limit cannot hold; empty if it holds.</summary>
    public static string WarnOfDevices(IReadOnlyList<Message>? warnings) =>
        warnings is null ? "" : $"\n{Warning}{string.Join(' ', warnings)}";

    /// <summary>The links, one per line, or why there are none.</summary>
    public static string Links(UserResponse user) =>
        user.Links is { Count: > 0 } links ? string.Join('\n', links) : user.LinkProblem ?? AccessOffer.NoInbound;

    /// <summary>The user on one line, and then the links.</summary>
    public static string Details(UserResponse user, long nowUnixMs) => $"{Describe(user, nowUnixMs, showsSeen: true)}\n{Links(user)}";

    /// <summary>A new user's links, and what is missing.</summary>
    public static string Added(UserResponse user) =>
        user.Links is not { Count: > 0 } ? $"{user.Name} was added, but has no link. {Links(user)}"
        : user.SubscriptionProblem is { } problem ? $"{Links(user)}\n{NoSubscription}{problem}"
        : Links(user);

    /// <summary>The v1 name of the user's state.</summary>
    public static string StateOf(UserResponse user) =>
        user.State switch
        {
            "active" => "on",
            "disabled" => "off",
            "quota_exceeded" => "used up",
            "on_hold" => "on hold",
            var same => same,
        };

    /// <summary>A time as v1 writes it.</summary>
    public static string? Moment(DateTimeOffset? time) => time is { } known ? Words.Moment(known.ToUnixTimeMilliseconds()) : null;

    /// <summary>The user on one line.</summary>
    public static string Describe(UserResponse user, long nowUnixMs, bool showsSeen = false)
    {
        BalanceResponse balance = user.Balance;
        string used = ByteSize.Describe(balance.UsedBytes);
        string?[] parts =
        [
            StateOf(user),
            user.ExpiresAt is { } end ? $"{(end.ToUnixTimeMilliseconds() <= nowUnixMs ? "since" : "until")} {Moment(end)}"
            : user.HoldSeconds is { } hold
                ? string.Create(
                    CultureInfo.InvariantCulture,
                    $"for {TimeSpan.FromSeconds(hold).TotalDays:0.#} days from the first connection on"
                )
            : null,
            user.Plan is null ? null : $"plan {user.Plan}",
            user.Groups.Count > 0 ? $"in {Words.List(user.Groups)}" : null,
            balance.LimitBytes is { } limit
                ? $"{used} of {ByteSize.Describe(limit)} used" + (balance.ResetsAt is null ? "" : $" until {Moment(balance.ResetsAt)}")
            : balance.UsedBytes > 0 ? $"{used} used"
            : null,
            balance.ExtraBytes > 0 ? $"with {ByteSize.Describe(balance.ExtraBytes)} for this period only" : null,
            user.MaxDevices is null
                ? null
                : string.Create(CultureInfo.InvariantCulture, $"{user.ConnectedDevices} of {user.MaxDevices} devices connected"),
            user.RefusedDevices == 0 ? null : string.Create(CultureInfo.InvariantCulture, $"{user.RefusedDevices} more refused"),
            !showsSeen || user.LastSeenAt is null ? null
            : user.Online ? "online"
            : $"last seen {Moment(user.LastSeenAt)}",
            showsSeen && user.LastFetchAt is not null
                ? $"subscription fetched {Moment(user.LastFetchAt)} by {user.LastFetchApp ?? "an unknown app"}"
                : null,
        ];
        return $"{user.Name}: {string.Join(", ", parts.OfType<string>())}{(user.Note.Length == 0 ? "" : $" ({user.Note})")}";
    }
}
