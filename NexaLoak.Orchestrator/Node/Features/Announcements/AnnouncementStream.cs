using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Announcements;

namespace NexaLoak.Orchestrator.Features.Announcements;

/// <summary>Tells one listener what is announced: each once and in order, also when he went away and came back to another node.</summary>
internal sealed class AnnouncementStream(FleetState state, FleetProposer clock)
{
    // So that a listener notices when nobody is there any more.
    private static readonly TimeSpan Beat = TimeSpan.FromSeconds(10);

    /// <summary>Writes until cancelled.</summary>
    /// <param name="response">To whom.</param>
    /// <param name="heard">The last number that he has heard; 0 for none.</param>
    /// <param name="end">Ends it.</param>
    public async Task WriteAsync(HttpResponse response, ulong heard, CancellationToken end)
    {
        while (true)
        {
            FleetView view = state.View;
            var news = new StringBuilder();
            foreach (Announcement one in view.Fleet.Announcements.After(heard, clock.NowUnixMs))
            {
                news.Append(CultureInfo.InvariantCulture, $"id: {one.Number}\ndata: {Describe(one).ToJsonString()}\n\n");
            }

            // Also skips those that have expired or were withdrawn, which would end every wait at once.
            heard = Math.Max(heard, view.Fleet.Announcements.Count);

            // A comment, which programs pass over.
            await response.WriteAsync(news.Length > 0 ? news.ToString() : ":\n\n", end);
            await response.Body.FlushAsync(end);
            await state.WaitAsync(fleet => fleet.Announcements.Count > heard, Beat, end);
        }
    }

    private static JsonObject Describe(Announcement one) => new() { ["number"] = one.Number, ["at"] = DateTimeOffset.FromUnixTimeMilliseconds(one.UnixMs), ["text"] = one.Text };
}
