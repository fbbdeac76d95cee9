using System.Globalization;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Alerts;

/// <summary>Decides when the counts of users who need attention are sent: once a day, at the operator's time or soon after.</summary>
internal static class DailySummary
{
    // The last day is saved like a chat's position, so that the next leader does not repeat the message.
    private const string Cursor = "daily summary";

    /// <summary>If today's summary is due, the command that records it as sent; otherwise <c>null</c>.</summary>
    public static Command? Due(AlertPlan plan, FleetData fleet, long nowUnixMs)
    {
        DateTime now = DateTimeOffset.FromUnixTimeMilliseconds(nowUnixMs).UtcDateTime;
        string day = now.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
        return TimeOnly.FromDateTime(now) >= plan.DailySummary && fleet.Alerts.Chats.GetValueOrDefault(Cursor) != day
            ? new Command
            {
                NoteChat = new NoteChat { Chat = Cursor, Place = day },
            }
            : null;
    }
}
