namespace NexaLoak.Orchestrator.Fleet.Traffic;

/// <summary>How much a fleet, or one of its servers, has to do.</summary>
/// <param name="Online">Users who are connected and do something.</param>
/// <param name="Day">Bytes that passed in the last 24 hours, both ways.</param>
/// <param name="Week">The same for seven days.</param>
/// <param name="Month">The same for thirty days.</param>
internal sealed record Figures(int Online, ulong Day, ulong Week, ulong Month)
{
    private const int WeekDays = 7;

    /// <summary>Those of the whole fleet.</summary>
    public static Figures Of(FleetTraffic traffic, long nowUnixMs) =>
        traffic.Servers.Values.Select(server => Of(server, nowUnixMs)).Aggregate(
            new Figures(traffic.CountOnline(nowUnixMs), 0, 0, 0),
            (sum, server) => sum with { Day = sum.Day + server.Day, Week = sum.Week + server.Week, Month = sum.Month + server.Month });

    /// <summary>Those of a server.</summary>
    public static Figures Of(ServerTraffic server, long nowUnixMs)
    {
        long hour = nowUnixMs / TimeSpan.MillisecondsPerHour;
        ServerTraffic present = server.AsOf(nowUnixMs);
        ulong Since(long hours) => present.Up.Since(hour - hours + 1) + present.Down.Since(hour - hours + 1);
        return new Figures(
            CountOnline(server, nowUnixMs), Since(TimeSpan.HoursPerDay), Since(WeekDays * TimeSpan.HoursPerDay), Since(ServerTraffic.Hours));
    }

    /// <summary>How many users a server has now.</summary>
    public static int CountOnline(ServerTraffic server, long nowUnixMs) => new UserTraffic { SeenUnixMs = server.SeenUnixMs }.IsOnline(nowUnixMs) ? (int)server.Users : 0;

    /// <summary>How many servers something has befallen in the past thirty days.</summary>
    public static ulong Count(History history, long nowUnixMs) =>
        Days(history, nowUnixMs).Since((nowUnixMs / TimeSpan.MillisecondsPerDay) - UserTraffic.MostDays + 1);

    /// <summary>A daily history as a reader sees it now.</summary>
    public static History Days(History history, long nowUnixMs) =>
        history.AsOf(nowUnixMs / TimeSpan.MillisecondsPerDay, UserTraffic.MostDays);
}
