using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Fleet.Subscriptions.Quality;

/// <summary>Names the servers that are throttled or lossy for some network. A distant server is not a problem.</summary>
internal static class SlowServerFindings
{
    private const int MaxNamedNetworks = 5;

    /// <summary>One notice for each such server.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet) =>
        from server in SlowServers(fleet)
        select Verdict.Notice(
            Problem(fleet, server),
            fleet.QualityOf(server).SlowRatings.Min(rating => rating.SlowSinceUnixMs),
            Message.Of("slow_server_is_last", $"Subscriptions list it last there, so apps leave it at their next update."),
            Message.Of(
                "advice_slow_server",
                $"If this lasts, ask the provider of {server:server} about packet loss and rate limits, or replace the server."
            )
        );

    /// <summary>The same for a user's diagnosis, given the state that this user may see.</summary>
    public static IEnumerable<Message> ForUser(FleetData fleet) =>
        from server in SlowServers(fleet)
        select Message.Of("user_server_slow", $"{Problem(fleet, server):problem}. Update the subscription in the app, and choose 'auto'.");

    private static IEnumerable<string> SlowServers(FleetData fleet) =>
        fleet.Quality.Keys.Where(server => fleet.FindServer(server) is { Serves: true } && fleet.QualityOf(server).SlowRatings.Any());

    private static Message Problem(FleetData fleet, string server)
    {
        string[] networks = [.. fleet.QualityOf(server).SlowRatings.OrderBy(one => one.SlowSinceUnixMs).Select(one => one.Network)];
        if (networks.Contains(ServerQuality.AllNetworks))
        {
            return Message.Of("server_slow_everywhere", $"{server:server} is slow for most networks");
        }

        int others = networks.Length - MaxNamedNetworks;
        Message more = others > 0 ? Message.Of("and_more", $"and {others:count} more") : "";
        Message named = Message.Join(" ", Message.List([.. networks.Take(MaxNamedNetworks)]), more);
        return Message.Of("server_slow", $"{server:server} is slow for users in {named:networks}");
    }
}
