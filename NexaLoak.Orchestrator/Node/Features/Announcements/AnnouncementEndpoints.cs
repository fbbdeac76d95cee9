using System.Globalization;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Announcements;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Announcements;

/// <summary>Tells everybody something, and lets everybody listen.</summary>
internal static class AnnouncementEndpoints
{
    private const int UsualHours = 24;
    private const int MostHours = 24 * 366;

    // Browsers say it so when they come back.
    private const string HeardHeader = "Last-Event-ID";

    /// <summary>Adds the routes.</summary>
    public static void MapAnnouncements(this IEndpointRouteBuilder routes)
    {
        RouteGroupBuilder group = routes.MapCommands(Scopes.Operate);
        group.MapGet("/announcements", async (HttpContext context, ulong? after, FleetState state, FleetProposer clock) =>
        {
            if (ServerSentEvents.AreWanted(context.Request))
            {
                ulong heard = ulong.TryParse(context.Request.Headers[HeardHeader], NumberStyles.None, CultureInfo.InvariantCulture, out ulong last) ? last : after ?? 0;
                await ServerSentEvents.SendAsync(context, (response, end) => new AnnouncementStream(state, clock).WriteAsync(response, heard, end));
                return Results.Empty;
            }

            return List(state.View.Fleet.Announcements.After(after ?? 0, clock.NowUnixMs));
        }).WithMetadata(new Admission(Scopes.Read, Scopes.Operate) { IsOpen = true }).WithSummary("What everybody is told; as server-sent events, each as it comes.");
        group.MapPost("/announcements", async (string text, int? hours, bool? dryRun, FleetRequests requests, FleetProposer clock, CancellationToken cancellation) =>
        {
            string line = string.Join(' ', text.Split((char[])['\r', '\n', '\t'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries));
            int length = hours ?? UsualHours;
            if (length is < 1 or > MostHours)
            {
                throw new OperatorException($"An announcement lasts for 1 to {MostHours} hours.");
            }

            var command = new Command { Announce = new Announce { Text = line, UntilUnixMs = clock.NowUnixMs + (length * TimeSpan.MillisecondsPerHour) } };
            if (dryRun is true)
            {
                requests.Try(command);
                return $"Everybody would be told: {line}";
            }

            ulong number = (await requests.SendAsync(command, cancellation)).Number;

            // A request that came twice was carried out by the first one.
            return number == 0 ? "Everybody was told already." : string.Create(CultureInfo.InvariantCulture, $"Everybody is told. This is announcement {number}.");
        }).WithSummary("Tells everybody something: dashboards, programs, chats and subscriptions.");
    }

    private static ApiResult List(IEnumerable<Announcement> announcements)
    {
        Announcement[] all = [.. announcements];
        return new ApiResult(
            all.Length == 0 ? "Nothing is announced." : string.Join('\n', all.Select(one => string.Create(CultureInfo.InvariantCulture, $"{one.Number}  {Words.Moment(one.UnixMs)}  {one.Text}"))),
            () => new JsonArray([.. all.Select(one => (JsonNode)AnnouncementStream.Describe(one))]));
    }
}
