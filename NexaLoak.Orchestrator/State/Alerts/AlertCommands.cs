using System.Collections.Immutable;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Alerts;

/// <summary>Commands about what the operator is told.</summary>
internal static class AlertCommands
{
    private const int MostOpen = 2_000;
    private const int MostChats = 16;
    private const int MaxDismissed = 64;

    /// <summary>The leader has told of troubles, or that they are over.</summary>
    public static Transition Note(FleetData fleet, NoteAlerts note) =>
        note.Open.Count > MostOpen || note.Open.Any(alert => alert.Key.Length == 0 || !FleetRules.IsText(alert.Key) || !FleetRules.IsText(alert.Text)) || note.Open.DistinctBy(alert => alert.Key).Count() != note.Open.Count
            ? Transition.Refused(fleet, "An alert is malformed, or there are too many.")
            : Transition.Accepted(fleet with
            {
                Alerts = fleet.Alerts with { Open = FleetAlerts.None.Open.AddRange(note.Open.Select(alert => KeyValuePair.Create(alert.Key, new Alert(alert.Text, alert.SinceUnixMs)))) },
            });

    /// <summary>An operator wants to hear nothing for a while.</summary>
    public static Transition Mute(FleetData fleet, MuteAlerts mute, CommandOrigin origin)
    {
        if (mute.Server.Length > 0 && !fleet.Nodes.ContainsKey(mute.Server))
        {
            return Transition.NotFound(fleet, ServerNameError.Explain(fleet, mute.Server));
        }

        ImmutableSortedDictionary<string, long> going = fleet.Alerts.Mutes.RemoveRange(
            fleet.Alerts.Mutes.Where(old => old.Value <= origin.TimeUnixMs || !(old.Key.Length == 0 || fleet.Nodes.ContainsKey(old.Key))).Select(old => old.Key));
        return !FleetRules.IsTime(mute.UntilUnixMs)
            ? Transition.Refused(fleet, "The time is out of range.")
            : Transition.Accepted(fleet with { Alerts = fleet.Alerts with { Mutes = mute.UntilUnixMs <= origin.TimeUnixMs ? going.Remove(mute.Server) : going.SetItem(mute.Server, mute.UntilUnixMs) } });
    }

    /// <summary>An operator dismisses advice, or restores it.</summary>
    public static Transition Dismiss(FleetData fleet, DismissAdvice advice)
    {
        ImmutableSortedSet<string> ids = advice.IsDismissed
            ? fleet.Alerts.Dismissed.Add(advice.Id)
            : fleet.Alerts.Dismissed.Remove(advice.Id);
        return !FleetRules.IsName(advice.Id) || ids.Count > MaxDismissed
            ? Transition.Invalid(fleet, "The ID of the advice is malformed, or too much advice is dismissed.")
            : Transition.Accepted(fleet with { Alerts = fleet.Alerts with { Dismissed = ids } });
    }

    /// <summary>The leader has answered what was said in a chat so far.</summary>
    public static Transition Note(FleetData fleet, NoteChat note) =>
        !FleetRules.IsText(note.Chat) || note.Chat.Length == 0 || !FleetRules.IsText(note.Place) || (fleet.Alerts.Chats.Count >= MostChats && !fleet.Alerts.Chats.ContainsKey(note.Chat) && note.Place.Length > 0)
            ? Transition.Refused(fleet, "The chat or its cursor is malformed, or there are too many chats.")
            : Transition.Accepted(fleet with { Alerts = fleet.Alerts with { Chats = note.Place.Length == 0 ? fleet.Alerts.Chats.Remove(note.Chat) : fleet.Alerts.Chats.SetItem(note.Chat, note.Place) } });
}
