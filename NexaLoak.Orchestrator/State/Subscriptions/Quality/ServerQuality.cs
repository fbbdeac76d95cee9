using System.Collections.Immutable;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Subscriptions.Quality;

/// <summary>A server's last TCP statistics, and the leader's ratings of it. Nobody may change the messages in it.</summary>
internal sealed record ServerQuality
{
    /// <summary>The network that stands for all of them, in which each network counts as one client.</summary>
    public const string AllNetworks = "*";

    /// <summary>The most networks in a report.</summary>
    public const int MaxNetworks = 200;

    /// <summary>The most ratings of a server.</summary>
    public const int MaxRatings = 1_000;

    /// <summary>Before the first report.</summary>
    public static ServerQuality None { get; } = new();

    public long ReportedUnixMs { get; init; }

    public ImmutableSortedDictionary<string, NetworkQuality> Networks { get; init; } =
        ImmutableSortedDictionary.Create<string, NetworkQuality>(StringComparer.Ordinal);

    /// <summary>The networks for which it is far or slow.</summary>
    public ImmutableSortedDictionary<string, NetworkRating> Ratings { get; init; } =
        ImmutableSortedDictionary.Create<string, NetworkRating>(StringComparer.Ordinal);

    /// <summary>The share of users that it does not take over from far or slow servers, because it is busy.</summary>
    public uint RefusedPercent { get; init; }

    /// <summary>The ratings that make it <see cref="ServiceClass.Slow"/>.</summary>
    public IEnumerable<NetworkRating> SlowRatings => Ratings.Values.Where(rating => rating.SlowUntilUnixMs > 0);

    /// <summary>Its class for a network, which may be empty.</summary>
    public ServiceClass ClassIn(string network) =>
        Ratings.IsEmpty ? ServiceClass.Good
        : Ratings.ContainsKey(AllNetworks) ? ServiceClass.Slow
        : Ratings.GetValueOrDefault(network) is not { } rating ? ServiceClass.Good
        : rating.SlowUntilUnixMs > 0 ? ServiceClass.Slow
        : ServiceClass.Far;

    public ServerQuality WithReport(IEnumerable<NetworkQuality> networks, long unixMs) =>
        this with
        {
            ReportedUnixMs = unixMs,
            Networks = None.Networks.SetItems(networks.Select(one => KeyValuePair.Create(one.Network, one))),
        };

    public ServerQuality WithRatings(ServerRatings change)
    {
        ImmutableSortedDictionary<string, NetworkRating> ratings = Ratings;
        foreach (NetworkRating rating in change.Ratings)
        {
            bool isGood = rating is { FarUntilUnixMs: 0, SlowUntilUnixMs: 0 };
            ratings = isGood ? ratings.Remove(rating.Network) : ratings.SetItem(rating.Network, rating);
        }

        return this with
        {
            Ratings = ratings,
            RefusedPercent = change.RefusedPercent,
        };
    }

    public ServerQualityRecord ToRecord(string node) =>
        new()
        {
            Ratings = new ServerRatings
            {
                Node = node,
                Ratings = { Ratings.Values },
                RefusedPercent = RefusedPercent,
            },
            ReportedUnixMs = ReportedUnixMs,
            Networks = { Networks.Values },
        };

    public static ServerQuality From(ServerQualityRecord record) =>
        None.WithReport(record.Networks, record.ReportedUnixMs).WithRatings(record.Ratings);
}
