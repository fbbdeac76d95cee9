using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Traffic;

namespace NexaLoak.Orchestrator.Features.Traffic;

/// <summary>The API for traffic statistics.</summary>
internal static class TrafficOperations
{
    private static readonly TrafficJson Json = new(ContractJson.CreateOptions());

    public static readonly ApiOperation<EmptyRequest, TrafficResponse> Get = new(
        Json,
        "getTraffic",
        "GET /traffic",
        Scopes.Users,
        "Show the traffic of the last 30 days, by server and hour.",
        (_, context) => ToResponse(context.Fleet.Traffic, context.NowUnixMs)
    );

    public static readonly ApiOperation<EmptyRequest, TrafficByServer> GetMonth = new(
        Json,
        "getMonthTraffic",
        "GET /traffic/month",
        Scopes.Read,
        "Show each server's traffic in this calendar month, in UTC, for at most 30 days.",
        (_, context) => ServerShares.ThisMonth(context.Fleet.Traffic, context.NowUnixMs)
    );

    public static readonly ApiOperation<PageRequest, Page<UserTrafficResponse>> ListUsers = new(
        Json,
        "listUserTraffic",
        "GET /traffic/users",
        Scopes.Users,
        "List the daily traffic of users who have any.",
        ListUserTraffic
    );

    /// <summary>Adds the routes.</summary>
    public static void MapTraffic(this IEndpointRouteBuilder routes) => routes.MapOperations(Get, GetMonth, ListUsers);

    private static Page<UserTrafficResponse> ListUserTraffic(PageRequest request, RequestContext context)
    {
        FleetData fleet = context.Fleet;
        return context.Page(
            request,
            fleet.Users.Users.Values.Where(user => fleet.Traffic.Users.ContainsKey(user.Number)),
            user => user.Name,
            user => new UserTrafficResponse(
                user.Name,
                ToSeries(Figures.Days(fleet.Traffic.Users[user.Number].Days, context.NowUnixMs), TimeSpan.MillisecondsPerDay)
            )
        );
    }

    private static TrafficResponse ToResponse(FleetTraffic traffic, long nowUnixMs) =>
        new(
            ToTotals(Figures.Of(traffic, nowUnixMs)),
            Figures.Count(traffic.Crashes, nowUnixMs),
            Figures.Count(traffic.Bans, nowUnixMs),
            [
                .. traffic.Servers.Select(server => new ServerTrafficHistory(
                    server.Key.NullIfEmpty(),
                    ToTotals(Figures.Of(server.Value, nowUnixMs)),
                    ToSeries(server.Value.AsOf(nowUnixMs).Up, TimeSpan.MillisecondsPerHour),
                    ToSeries(server.Value.AsOf(nowUnixMs).Down, TimeSpan.MillisecondsPerHour)
                )),
            ]
        );

    private static TrafficTotals ToTotals(Figures figures) => new(figures.Online, figures.Day, figures.Week, figures.Month);

    private static TrafficSeries ToSeries(History history, long intervalMs) =>
        new(Timestamp.OrNull(history.Newest * intervalMs), history.Counts);
}
