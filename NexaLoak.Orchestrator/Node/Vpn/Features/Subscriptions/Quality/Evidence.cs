namespace NexaLoak.Orchestrator.Features.Subscriptions.Quality;

/// <summary>Accumulates the comparisons of one server in one network, for either distance or speed.</summary>
/// <param name="maxTrust">How many good periods count in the server's favor.</param>
internal sealed class Evidence(int maxTrust)
{
    // A server without a record is rated after a minute. Each good hour that counts delays that by a quarter of an hour.
    private const int MinBadPeriods = 2;
    private const int TrustPerBadPeriod = 4;
    private const int PeriodsToRecover = 20;

    private int _trust;
    private int _badWeight;
    private int _goodPeriods;

    /// <summary>Whether the last period has shown, not for the first time, that the server is worse.</summary>
    public bool IsWorse { get; private set; }

    /// <summary>Whether the server has been as good as the others for a while.</summary>
    public bool HasRecovered => _goodPeriods >= PeriodsToRecover;

    public void Add(Comparison period)
    {
        if (period.Weight > 0)
        {
            (_badWeight, _goodPeriods) = (Math.Min(_badWeight + period.Weight, maxTrust * Comparison.FullWeight), 0);
        }
        else if (period.IsAsGood)
        {
            (_badWeight, _goodPeriods, _trust) = (0, Math.Min(_goodPeriods + 1, PeriodsToRecover), Math.Min(_trust + 1, maxTrust));
        }

        IsWorse = period.Weight > 0 && _badWeight >= (MinBadPeriods + (_trust / TrustPerBadPeriod)) * Comparison.FullWeight;
        _trust = IsWorse ? 0 : _trust;
    }
}
