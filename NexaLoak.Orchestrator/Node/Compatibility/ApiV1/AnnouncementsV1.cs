using System.Globalization;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Announcements;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>The v1 routes for announcements.</summary>
internal static class AnnouncementsV1
{
    public static V1Route[] Routes =>
        [
            new ListRoute(),
            new V1Route<CreateAnnouncementRequest, AnnouncementResponse>(AnnouncementOperations.Create, "POST /announcements", (one, _) =>
                one.Number is null ? "This announcement was already published." : $"Published announcement {one.Number} to all users."
            )
            {
                DryRunText = (one, _) => $"This announcement would be published to all users: {one.Text}",
            },
            new V1Route<WithdrawAnnouncementRequest, AnnouncementResponse>(
                AnnouncementOperations.Withdraw,
                "POST /announcements/withdraw",
                (one, _) => $"Withdrew announcement {one.Number}."
            )
            {
                DryRunText = (one, _) => $"This announcement would be withdrawn: {one.Text}",
            },
        ];

    // Returns the list, or server-sent events if the caller accepts them.
    private sealed class ListRoute() : V1Route(AnnouncementOperations.List, "GET /announcements")
    {
        protected override bool HasOwnJson => true;

        protected override IResult Render(object response, RequestContext context)
        {
            if (ServerSentEvents.AreWanted(context.Http.Request))
            {
                return new EventStream(new AnnouncementStream(context.Get<FleetState>(), context.Get<FleetProposer>()));
            }

            IReadOnlyList<AnnouncementResponse> all = ((Page<AnnouncementResponse>)response).Items;
            IEnumerable<string> lines = all.Select(one =>
                $"{one.Number}  {Words.Moment(one.CreatedAt.ToUnixTimeMilliseconds())}  {one.Text}"
            );
            return new ApiResult(all.Count == 0 ? "There are no announcements." : string.Join('\n', lines), () => new JsonArray([
                    .. all.Select(one => new JsonObject
                    {
                        ["number"] = one.Number,
                        ["at"] = one.CreatedAt,
                        ["text"] = one.Text,
                    }),
                ]));
        }
    }

    private sealed class EventStream(AnnouncementStream stream) : IResult
    {
        public Task ExecuteAsync(HttpContext httpContext)
        {
            // A browser that reconnects sends the header, and repeats its original query.
            ulong after = Parse(httpContext.Request.Headers["Last-Event-ID"]) ?? Parse(httpContext.Request.Query["after"]) ?? 0;
            return ServerSentEvents.SendAsync(httpContext, (response, end) => stream.WriteAsync(response, after, end));
        }

        private static ulong? Parse(string? text) =>
            ulong.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out ulong number) ? number : null;
    }
}
