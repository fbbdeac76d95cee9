namespace NexaLoak.Benchmarks.Phones.Network;

/// <summary>The network to which phones connect.</summary>
/// <param name="Router">Where their lines end. It must forward packets.</param>
/// <param name="Resolver">The address of the resolver for a phone with these IP versions.</param>
/// <param name="Trusted">The certificates that phones trust, as PEM.</param>
/// <param name="NextPage">Returns the URL of a page that shows the visitor's address.</param>
internal sealed record Carrier(NetworkNamespace Router, Func<IpVersions, string> Resolver, string Trusted, Func<string> NextPage)
{
    private int _subnets;

    /// <summary>The first byte of its addresses.</summary>
    public int Provider { get; init; } = 21;

    public Subnet NextSubnet(IpVersions versions) => new(Provider, Interlocked.Increment(ref _subnets), versions);
}
