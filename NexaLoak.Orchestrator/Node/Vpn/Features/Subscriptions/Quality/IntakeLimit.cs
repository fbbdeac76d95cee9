namespace NexaLoak.Orchestrator.Features.Subscriptions.Quality;

/// <summary>Keeps the users of far and slow servers from overloading a good one. Loads are in thousandths.</summary>
/// <remarks>It sheds within minutes, but takes users back only after a whole calm day, so that daily peaks move nobody twice.</remarks>
internal sealed class IntakeLimit
{
    /// <summary>The load of a server that reports an overload.</summary>
    public const int Overloaded = 1_000;

    private const int Busy = 750;
    private const int Target = 650;
    private const int Calm = 500;
    private const int ReliefMargin = 200;
    private const uint StepPercent = 20;
    private const long BusyStepMs = 10 * TimeSpan.MillisecondsPerMinute;
    private const long OverloadedStepMs = 2 * TimeSpan.MillisecondsPerMinute;
    private const long CalmStepMs = 25 * TimeSpan.MillisecondsPerHour;

    // The load is smoothed over about five minutes, so that a short job does not count.
    private const double Smoothing = 0.1;

    private long? _busySince;
    private long? _calmSince;
    private double _smoothed;
    private double _peak;

    /// <summary>The share of users that the server refuses after another period.</summary>
    /// <param name="refusedPercent">The share so far.</param>
    /// <param name="load">The server's load now.</param>
    /// <param name="lowestLoad">That of the least busy server. Moving users between equally busy servers helps nobody.</param>
    /// <param name="ratedServers">How many other servers are far or slow for some network. Without any, a full stop moves nobody.</param>
    /// <param name="nowUnixMs">The time.</param>
    public uint Next(uint refusedPercent, int load, int lowestLoad, int ratedServers, long nowUnixMs)
    {
        _smoothed += Smoothing * (load - _smoothed);
        bool isBusy = Math.Max(load, _smoothed) >= Math.Max(Busy, lowestLoad + ReliefMargin);
        _busySince = isBusy ? Math.Min(_busySince ?? nowUnixMs, nowUnixMs) : null;
        _calmSince = _smoothed < Calm && refusedPercent > 0 ? Math.Min(_calmSince ?? nowUnixMs, nowUnixMs) : null;
        _peak = _calmSince is null ? 1 : Math.Max(_peak, _smoothed);
        if (nowUnixMs - _busySince >= (load == Overloaded ? OverloadedStepMs : BusyStepMs))
        {
            _busySince = nowUnixMs;
            return ratedServers > 0 ? Math.Min(100, refusedPercent + StepPercent) : 100;
        }

        if (nowUnixMs - _calmSince >= CalmStepMs)
        {
            // All users of a rated server add at most as much load as this server has, because servers begin with equal shares.
            double roomPercent = ratedServers == 0 ? 100 : 100 * (Target - _peak) / (_peak * ratedServers);
            (_calmSince, _peak) = (null, 1);
            return refusedPercent - (uint)Math.Min(refusedPercent, Math.Ceiling(roomPercent));
        }

        return refusedPercent;
    }
}
