using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Subscriptions.Quality;

/// <summary>What one period shows of a server, compared with the others in the same network.</summary>
/// <remarks>
/// A server's best clients are compared with another server's median client, so that bad lines of single users count against nobody.
/// Between the thresholds for "worse" and for "as good", a period shows nothing.
/// </remarks>
/// <param name="Weight">How strongly it shows that the server is worse, up to <see cref="FullWeight"/>.</param>
/// <param name="IsAsGood">Whether it shows that the server is as good as the others.</param>
internal readonly record struct Comparison(int Weight, bool IsAsGood)
{
    /// <summary>The weight of a period in which enough clients agree. That of two clients is 1, and one proves nothing.</summary>
    public const int FullWeight = 60;

    private const int EnoughClients = 3;
    private const int ManyClients = 6;
    private const int FarMs = 60;
    private const double FarRatio = 1.3;
    private const int NearMs = 35;
    private const double NearRatio = 1.15;
    private const int HighLoss = 50;
    private const int LowLoss = 25;
    private const int WorseRatio = 3;
    private const double SimilarRatio = 1.5;

    public static Comparison OfDistance(NetworkQuality own, IReadOnlyList<NetworkQuality> others)
    {
        if (own.Clients == 0 || others.Count == 0)
        {
            return default;
        }

        // An app probes several servers at its start. If another has seen the same clients, and always nearer, one client is enough.
        uint nearest = others.Min(other => other.MedianRttMs);
        bool isPaired = others.Any(other => (own.ClientBits & ~other.ClientBits) == 0 && Exceeds(other.WorstRttMs, FarMs, FarRatio));

        // A few clients may all have a long line of their own. That is likely if the other servers have such clients too.
        bool mayBeChance = own.Clients < ManyClients && others.All(other => other.WorstRttMs >= own.BestRttMs);
        int weight =
            isPaired ? FullWeight
            : !Exceeds(nearest, FarMs, FarRatio) ? 0
            : mayBeChance ? Math.Min(WeightOf(own.Clients), 1)
            : WeightOf(own.Clients);

        // A weak signal at another server's median client must not clear a far server.
        return new Comparison(weight, !Exceeds(others.Min(other => other.BestRttMs), NearMs, NearRatio));

        bool Exceeds(uint rttMs, int marginMs, double ratio) => own.BestRttMs >= Math.Max((double)rttMs + marginMs, rttMs * ratio);
    }

    public static Comparison OfSpeed(NetworkQuality own, IReadOnlyList<NetworkQuality> others)
    {
        double? loss = others.Where(other => other.LossClients > 0).Min(other => (double?)other.MedianLoss);
        double? rate = others.Where(other => other.RateClients > 0).Max(other => (double?)other.MedianRate);
        bool isLossy = own.BestLoss >= HighLoss + (WorseRatio * loss);
        bool isThrottled = own.BestRate < ClientTotals.SufficientRate && own.BestRate * WorseRatio < rate;
        int weight = Math.Max(isLossy ? WeightOf(own.LossClients) : 0, isThrottled ? WeightOf(own.RateClients) : 0);

        // Probes pass a throttle, so only a download shows that there is none.
        bool isAsGood =
            own.RateClients > 0
            && (own.BestRate >= ClientTotals.SufficientRate || own.BestRate * SimilarRatio >= rate)
            && own.BestLoss <= LowLoss + (SimilarRatio * (loss ?? 0));
        return new Comparison(weight, isAsGood);
    }

    private static int WeightOf(uint clients) =>
        clients >= EnoughClients ? FullWeight
        : clients > 1 ? 1
        : 0;
}
