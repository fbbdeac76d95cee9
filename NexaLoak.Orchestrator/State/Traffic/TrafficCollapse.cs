namespace NexaLoak.Orchestrator.Fleet.Traffic;

/// <summary>Nearly all of the users who are usually online at this time of the week have no traffic.</summary>
/// <param name="FromUnixMs">The start of the period that was examined.</param>
/// <param name="Online">How many users have had traffic since then.</param>
/// <param name="Usual">How many usually have traffic in the first five minutes of that period.</param>
internal sealed record TrafficCollapse(long FromUnixMs, int Online, int Usual)
{
    // With fewer users, chance can silence all of them.
    private const int MinUsual = 15;

    // A collapse leaves less than one in this many of the users above the minimum.
    private const int Factor = 10;

    private const int HoursPerWeek = 7 * TimeSpan.HoursPerDay;

    // The longest quiet time that a collapse stays reported through: a weekend.
    private const int MaxQuietHours = 3 * TimeSpan.HoursPerDay;

    /// <summary>The present collapse; <c>null</c> for none. A pure function.</summary>
    public static TrafficCollapse? Find(FleetData fleet, long nowUnixMs)
    {
        // The first test is cheap, and nearly always decides.
        if (Find(fleet.Traffic, nowUnixMs, _ => 1) is null)
        {
            return null;
        }

        // Users who were removed, or are no longer let in, are not missed.
        Dictionary<long, int> remaining = fleet
            .Traffic.Users.Where(user => fleet.Users.ByNumber.GetValueOrDefault(user.Key)?.IsServed(nowUnixMs) is true)
            .SelectMany(user => user.Value.Days.Slots)
            .CountBy(day => day.At)
            .ToDictionary();
        History days = Figures.Days(fleet.Traffic.Activity.Days, nowUnixMs);
        return Find(fleet.Traffic, nowUnixMs, day => Math.Min(1, remaining.GetValueOrDefault(day) / Math.Max(1d, days.At(day) ?? 0)));
    }

    // A quiet hour proves nothing either way, so the verdict of the last busy one stands until users are seen.
    private static TrafficCollapse? Find(FleetTraffic traffic, long nowUnixMs, Func<long, double> shareOnDay)
    {
        long now = nowUnixMs / TimeSpan.MillisecondsPerHour;
        History hours = traffic.Activity.Hours.AsOf(now, ServerTraffic.Hours);
        for (long hour = now; hour >= now - MaxQuietHours && !hours.Counts.IsEmpty; hour--)
        {
            // The neighbors allow for a sharp rise or fall within the hour, and for daylight saving time.
            if (UsualAt(hour) is >= MinUsual and var middle && Math.Min(UsualAt(hour - 1), UsualAt(hour + 1)) is >= MinUsual and var edge)
            {
                int usual = Math.Min(middle, edge);
                long from = Math.Min(nowUnixMs, (hour + 1) * TimeSpan.MillisecondsPerHour) - UserActivity.SlotMs;
                int online = traffic.CountActive(from, nowUnixMs);
                return online <= (usual - MinUsual) / Factor ? new TrafficCollapse(from, online, usual) : null;
            }
        }

        return null;

        // The upper median of the earlier weeks: neither one peak nor an outage becomes the norm. Without traffic, no week is added.
        int UsualAt(long hour)
        {
            List<double> weeks = [];
            for (long at = hour - HoursPerWeek; at > hours.Newest - hours.Counts.Length; at -= HoursPerWeek)
            {
                if (hours.At(at) is { } count)
                {
                    weeks.Add(count * shareOnDay(at / TimeSpan.HoursPerDay) * UserActivity.SlotMs / TimeSpan.MillisecondsPerHour);
                }
            }

            weeks.Sort();
            return weeks.Count == 0 ? 0 : (int)weeks[weeks.Count / 2];
        }
    }
}
