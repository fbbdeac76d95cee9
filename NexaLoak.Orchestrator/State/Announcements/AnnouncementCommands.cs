using System.Collections.Immutable;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Announcements;

/// <summary>The commands about what everybody is told.</summary>
internal static class AnnouncementCommands
{
    /// <summary>Somebody tells everybody something.</summary>
    public static Transition Announce(FleetData fleet, Announce announce, string author, CommandOrigin origin)
    {
        if (string.IsNullOrWhiteSpace(announce.Text) || !FleetRules.IsText(announce.Text))
        {
            return Transition.Invalid(fleet, $"An announcement must be one line of at most {FleetLimits.TextLength} characters.");
        }

        if (!FleetRules.IsTime(announce.UntilUnixMs) || announce.UntilUnixMs <= origin.TimeUnixMs)
        {
            return Transition.Invalid(fleet, "An announcement must have a positive duration.");
        }

        ulong number = fleet.Announcements.Count + 1;
        ImmutableList<Announcement> newest = fleet.Announcements.Newest.Add(new Announcement(number, announce.Text, FleetRules.ToText(author), origin.TimeUnixMs, announce.UntilUnixMs));
        FleetAnnouncements next = fleet.Announcements with { Count = number, Newest = newest.Count > FleetLimits.Announcements ? newest.RemoveAt(0) : newest };
        return new Transition(fleet with { Announcements = next }, new CommandReply { Accepted = true, Number = number });
    }

    /// <summary>Deletes an announcement, so that it is no longer shown or delivered.</summary>
    public static Transition Withdraw(FleetData fleet, ulong number)
    {
        ImmutableList<Announcement> rest = fleet.Announcements.Newest.RemoveAll(one => one.Number == number);
        return Transition.Accepted(fleet with { Announcements = fleet.Announcements with { Newest = rest } });
    }

    /// <summary>The leader has told the chats.</summary>
    public static Transition Note(FleetData fleet, NoteAnnounced note) => note.Number > fleet.Announcements.Count
        ? Transition.Refused(fleet, "There is no announcement with this number.")
        : Transition.Accepted(fleet with { Announcements = fleet.Announcements with { Told = Math.Max(fleet.Announcements.Told, note.Number) } });
}
