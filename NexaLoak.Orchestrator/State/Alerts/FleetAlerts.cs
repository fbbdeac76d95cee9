using System.Collections.Immutable;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Alerts;

/// <summary>What the operator was told of, what he does not want to hear, and how far his chats are read.</summary>
internal sealed record FleetAlerts
{
    /// <summary>Before the first trouble.</summary>
    public static FleetAlerts None { get; } = new();

    /// <summary>Troubles that go on and were told of, by key.</summary>
    public ImmutableSortedDictionary<string, Alert> Open { get; init; } = Empty<Alert>();

    /// <summary>Until when nobody hears of a server, by its name; without a name, of anything.</summary>
    public ImmutableSortedDictionary<string, long> Mutes { get; init; } = Empty<long>();

    /// <summary>Each chat's saved state: Discord's last answered message, and Telegram's migrated groups.</summary>
    public ImmutableSortedDictionary<string, string> Chats { get; init; } = Empty<string>();

    /// <summary>The IDs of the advice that the operator has decided against.</summary>
    public ImmutableSortedSet<string> Dismissed { get; init; } = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    /// <summary>Whether nobody wants to hear of a server now.</summary>
    public bool IsMuted(string server, long nowUnixMs) => Mutes.GetValueOrDefault("") > nowUnixMs || (server.Length > 0 && Mutes.GetValueOrDefault(server) > nowUnixMs);

    /// <summary>What a snapshot holds of it; <c>null</c> for <see cref="None"/>.</summary>
    public AlertsRecord? ToRecord() => Open.IsEmpty && Mutes.IsEmpty && Chats.IsEmpty && Dismissed.IsEmpty ? null : new AlertsRecord
    {
        Open = { Open.Select(alert => new AlertRecord { Key = alert.Key, Text = alert.Value.Text, SinceUnixMs = alert.Value.SinceUnixMs }) },
        Mutes = { Mutes.Select(mute => new MuteAlerts { Server = mute.Key, UntilUnixMs = mute.Value }) },
        Chats = { Chats.Select(chat => new NoteChat { Chat = chat.Key, Place = chat.Value }) },
        Dismissed = { Dismissed },
    };

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static FleetAlerts From(AlertsRecord? record) => record is null ? None : new FleetAlerts
    {
        Open = Empty<Alert>().AddRange(record.Open.Select(alert => KeyValuePair.Create(alert.Key, new Alert(alert.Text, alert.SinceUnixMs)))),
        Mutes = Empty<long>().AddRange(record.Mutes.Select(mute => KeyValuePair.Create(mute.Server, mute.UntilUnixMs))),
        Chats = Empty<string>().AddRange(record.Chats.Select(chat => KeyValuePair.Create(chat.Chat, chat.Place))),
        Dismissed = None.Dismissed.Union(record.Dismissed),
    };

    private static ImmutableSortedDictionary<string, T> Empty<T>() => ImmutableSortedDictionary.Create<string, T>(StringComparer.Ordinal);
}
