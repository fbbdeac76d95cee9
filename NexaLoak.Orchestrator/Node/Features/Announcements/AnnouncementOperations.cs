using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Announcements;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Announcements;

/// <summary>The API for announcements, which dashboards, programs, chats and subscriptions show.</summary>
internal static class AnnouncementOperations
{
    private const int DefaultHours = 24;
    private const int MaxHours = 24 * 366;
    private static readonly AnnouncementsJson Json = new(ContractJson.CreateOptions());

    public static readonly ApiOperation<ListAnnouncementsRequest, Page<AnnouncementResponse>> List = new(
        Json,
        "listAnnouncements",
        "GET /announcements",
        Scopes.Read,
        "List the announcements that have not expired.",
        (request, context) =>
            context.Page(
                request,
                context.Fleet.Announcements.After(request.After ?? 0, context.NowUnixMs),
                one => Paging.KeyOf(one.Number),
                ToResponse
            )
    )
    {
        IsOpen = true,
    };

    public static readonly ApiOperation<CreateAnnouncementRequest, AnnouncementResponse> Create = new(
        Json,
        "createAnnouncement",
        "POST /announcements",
        Scopes.Operate,
        "Publish an announcement to dashboards, programs, chats and subscriptions.",
        CreateAsync
    )
    {
        Creates = true,
    };

    public static readonly ApiOperation<WithdrawAnnouncementRequest, AnnouncementResponse> Withdraw = new(
        Json,
        "withdrawAnnouncement",
        "DELETE /announcements/{number}",
        Scopes.Operate,
        "Withdraw an announcement. Messages that chats have received stay.",
        WithdrawAsync
    );

    /// <summary>Adds the routes.</summary>
    public static void MapAnnouncements(this IEndpointRouteBuilder routes) => routes.MapOperations(List, Create, Withdraw);

    private static async Task<AnnouncementResponse> CreateAsync(CreateAnnouncementRequest request, RequestContext context)
    {
        int hours = request.Hours ?? DefaultHours;
        if (hours is < 1 or > MaxHours)
        {
            throw OperatorException.Invalid($"An announcement must last 1 to {MaxHours} hours.");
        }

        string[] lines = request.Text.Split(
            (char[])['\r', '\n', '\t'],
            StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries
        );
        long now = context.NowUnixMs;
        var announce = new Announce { Text = string.Join(' ', lines), UntilUnixMs = now + (hours * TimeSpan.MillisecondsPerHour) };
        ulong number = (await context.SendAsync(new Command { Announce = announce })).Number;

        // The reply to a duplicate command has no number.
        return context.Fleet.Announcements.Newest.Find(one => one.Number == number) is { } stored
            ? ToResponse(stored)
            : new AnnouncementResponse(number == 0 ? null : number, announce.Text, Timestamp.Of(now), Timestamp.Of(announce.UntilUnixMs));
    }

    private static async Task<AnnouncementResponse> WithdrawAsync(WithdrawAnnouncementRequest request, RequestContext context)
    {
        FleetData fleet = await context.Get<FleetUpdates>().ReadAsync(context.Cancellation);
        Announcement found = fleet.Announcements.Newest.Find(one => one.Number == request.Number)
            ?? throw OperatorException.NotFound($"There is no announcement {request.Number}. 'nexaloak announcements list' lists them.");
        await context.SendAsync(new Command { WithdrawAnnouncement = new WithdrawAnnouncement { Number = found.Number } });
        return ToResponse(found);
    }

    private static AnnouncementResponse ToResponse(Announcement one) =>
        new(one.Number, one.Text, Timestamp.Of(one.UnixMs), Timestamp.Of(one.UntilUnixMs));
}
