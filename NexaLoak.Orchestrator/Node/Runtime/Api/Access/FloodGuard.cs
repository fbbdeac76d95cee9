using System.Collections.Concurrent;

namespace NexaLoak.Orchestrator.Api.Access;

/// <summary>
/// Keeps those who come too fast from what they burden: they are refused first, then their connections are ended, and then they are banned for a minute, and twice as long each time after. Whoever
/// pauses is welcome again. Thread-safe.
/// </summary>
internal sealed class FloodGuard(TimeProvider time)
{
    private const int MostRefusals = 20;
    private const int MostCuts = 20;
    private const int MostKnown = 10_000;
    private static readonly TimeSpan FirstBan = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan LongestBan = TimeSpan.FromHours(1);

    private readonly ConcurrentDictionary<string, Guest> _guests = new(StringComparer.Ordinal);

    /// <summary>Somebody wants something.</summary>
    /// <param name="who">By what he is known.</param>
    /// <param name="perSecond">How often he may.</param>
    /// <param name="atOnce">How often without a pause.</param>
    public FloodVerdict Look(string who, double perSecond, int atOnce)
    {
        if (!_guests.TryGetValue(who, out Guest? guest))
        {
            MakeRoom();
            guest = _guests.GetOrAdd(who, _ => new Guest { Left = atOnce, SeenAt = time.GetTimestamp() });
        }

        lock (guest)
        {
            TimeSpan pause = time.GetElapsedTime(guest.SeenAt);
            guest.SeenAt = time.GetTimestamp();
            guest.Left = Math.Min(atOnce, guest.Left + (pause.TotalSeconds * perSecond));
            guest.Ban -= pause;
            if (pause > LongestBan)
            {
                guest.Bans = 0;
            }

            if (guest.Ban > TimeSpan.Zero)
            {
                return new FloodVerdict(FloodStage.Banned, guest.Ban);
            }

            if (guest.Left >= 1)
            {
                // Whoever is only a little too fast never gets further than being refused.
                guest.Refusals = Math.Max(0, guest.Refusals - 1);
                guest.Left--;
                return FloodVerdict.Welcome;
            }

            guest.Refusals++;
            if (guest.Refusals <= MostRefusals + MostCuts)
            {
                return new FloodVerdict(guest.Refusals <= MostRefusals ? FloodStage.Refused : FloodStage.CutOff, TimeSpan.FromSeconds(1 / perSecond));
            }

            guest.Ban = FirstBan * Math.Min(LongestBan / FirstBan, Math.Pow(2, guest.Bans++));
            guest.Refusals = 0;
            return new FloodVerdict(FloodStage.Banned, guest.Ban);
        }
    }

    // Names cost strangers nothing, so all are forgotten at once but those who are banned.
    private void MakeRoom()
    {
        if (_guests.Count >= MostKnown)
        {
            foreach (string gone in _guests.Where(guest => guest.Value.Ban <= time.GetElapsedTime(guest.Value.SeenAt)).Select(guest => guest.Key))
            {
                _guests.TryRemove(gone, out _);
            }
        }
    }

    private sealed class Guest
    {
        public double Left { get; set; }

        public int Refusals { get; set; }

        public int Bans { get; set; }

        public TimeSpan Ban { get; set; }

        public long SeenAt { get; set; }
    }
}
