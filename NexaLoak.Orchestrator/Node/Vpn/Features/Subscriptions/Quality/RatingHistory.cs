using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Subscriptions.Quality;

/// <summary>Decides when the rating of one server in one network begins and ends.</summary>
internal sealed class RatingHistory
{
    private const long DayMs = TimeSpan.MillisecondsPerDay;

    // Users leave a rated server, and take the evidence with them. The end of a rating sends them back, which tests it again.
    private const long FarMs = 30 * DayMs;
    private const long SlowMs = DayMs;
    private const long RelapseMs = 7 * DayMs;

    // A server that is slow every evening must not recover every night.
    private const long RelapseHoldMs = 2 * DayMs;

    // A confirmation is replicated at most this often.
    private const long RenewalMs = TimeSpan.MillisecondsPerHour;

    private const int PeriodsPerHour = 120;

    // A distance seldom changes, and a detour is less urgent than a throttle.
    private readonly Evidence _distance = new(maxTrust: 4 * PeriodsPerHour);
    private readonly Evidence _speed = new(maxTrust: PeriodsPerHour);
    private long _slowUnixMs;

    public long ComparedUnixMs { get; private set; }

    /// <summary>Whether it is too old to matter.</summary>
    public bool IsObsolete(long nowUnixMs) => nowUnixMs - Math.Max(ComparedUnixMs, _slowUnixMs) > RelapseMs;

    public void Add(Comparison distance, Comparison speed, long nowUnixMs)
    {
        _distance.Add(distance);
        _speed.Add(speed);
        ComparedUnixMs = nowUnixMs;
    }

    /// <summary>The rating that follows the stored one.</summary>
    public NetworkRating Next(NetworkRating rating, long nowUnixMs)
    {
        bool wasSlow = rating.SlowUntilUnixMs > 0;
        bool isRelapse = wasSlow ? rating.IsRelapse : _slowUnixMs > 0 && nowUnixMs - _slowUnixMs < RelapseMs;
        bool isHeld = isRelapse && nowUnixMs - (rating.SlowUntilUnixMs - RelapseMs) < RelapseHoldMs;
        long slowUntil = Until(rating.SlowUntilUnixMs, _speed, isRelapse ? RelapseMs : SlowMs, isHeld);
        _slowUnixMs = wasSlow ? nowUnixMs : _slowUnixMs;
        return new NetworkRating
        {
            Network = rating.Network,
            FarUntilUnixMs = Until(rating.FarUntilUnixMs, _distance, FarMs, isHeld: false),
            SlowUntilUnixMs = slowUntil,
            SlowSinceUnixMs =
                slowUntil == 0 ? 0
                : wasSlow ? rating.SlowSinceUnixMs
                : nowUnixMs,
            IsRelapse = slowUntil > 0 && isRelapse,
        };

        long Until(long stored, Evidence evidence, long lifetimeMs, bool isHeld)
        {
            long renewed = nowUnixMs + lifetimeMs;
            if (evidence.IsWorse && ComparedUnixMs == nowUnixMs)
            {
                return Math.Abs(renewed - stored) < RenewalMs ? stored : renewed;
            }

            // A time too far ahead comes from a wrong clock.
            return stored <= nowUnixMs || stored > renewed + RenewalMs || (evidence.HasRecovered && !isHeld) ? 0 : stored;
        }
    }
}
