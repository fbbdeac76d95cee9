using System.Globalization;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Features.Users.Administration;

/// <summary>Answers the requests that list users and their usage.</summary>
internal static class UserQueries
{
    /// <summary>A page of users. A compatibility route gets all of them, unless it gives an offset.</summary>
    public static Page<UserResponse> List(ListUsersRequest request, RequestContext context)
    {
        FleetData fleet = context.Fleet;
        bool isPaged = !context.IsCompatibility || request.Offset is not null;
        return UserPages.Read(request, Filter(request, fleet, context), fleet, context.NowUnixMs, isPaged);
    }

    /// <summary>The filter for the conditions of a request.</summary>
    public static UserFilter Filter(ListUsersRequest request, FleetData fleet, RequestContext context)
    {
        long now = context.NowUnixMs;
        return new UserFilter(request, fleet, now, token => fleet.Users.Find(token, now) ?? FindSigned(token));

        FleetUser? FindSigned(string token) => PanelTokens.Find(fleet.Users, token, context.Get<IFleetSecrets>().Read, now);
    }

    /// <summary>A user's traffic on each of the last days.</summary>
    public static UserUsageResponse Usage(string name, FleetData fleet, long nowUnixMs)
    {
        FleetUser user = UserLookup.Get(fleet.Users, name);
        UserTraffic traffic = fleet.Traffic.Users.GetValueOrDefault(user.Number, UserTraffic.None);
        History history = Figures.Days(traffic.Days, nowUnixMs);
        int first = (int)(nowUnixMs / TimeSpan.MillisecondsPerDay) - UserTraffic.MostDays + 1;
        IEnumerable<DailyUsage> days =
            from day in Enumerable.Range(first, UserTraffic.MostDays)
            let date = Timestamp.Of(day * TimeSpan.MillisecondsPerDay).ToString("yyyy-MM-dd", CultureInfo.InvariantCulture)
            select new DailyUsage(date, history.Since(day) - history.Since(day + 1));
        return new UserUsageResponse(
            user.Name,
            Timestamp.OrNull(traffic.SeenUnixMs),
            history.Since(first),
            [.. days],
            ServerShares.Of(user, fleet)
        );
    }
}
