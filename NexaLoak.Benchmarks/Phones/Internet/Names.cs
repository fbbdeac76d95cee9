namespace NexaLoak.Benchmarks.Phones.Internet;

/// <summary>The names and addresses of the mocks. All addresses are on the loopback interface of the router's namespace.</summary>
internal static class Names
{
    /// <summary>Every name in it is a site, with IPv4 and IPv6 unless it is listed here.</summary>
    public const string Zone = "site.test";
    public const string Ipv4Site = $"ipv4.{Zone}";
    public const string Ipv6Site = $"ipv6.{Zone}";
    public const string DualStackSite = $"www.{Zone}";
    public const string SiteIpv4 = "12.0.0.80";
    public const string SiteIpv6 = "2a0f:12::80";
    public const string CarrierResolverIpv4 = "12.0.0.53";
    public const string CarrierResolverIpv6 = "2a0f:12::53";
    public const string CloudflareApi = "api.cloudflare.com";
    public const string CloudflareApiAddress = "12.0.0.90";

    public static readonly string[] ProbeTargets = ["www.gstatic.com", "cp.cloudflare.com"];
    public static readonly string[] Resolvers = [CarrierResolverIpv4, CarrierResolverIpv6, "1.1.1.1", "8.8.8.8"];

    public static readonly string[] ImageHosts = [.. Enumerable.Range(1, 4).Select(number => $"images{number}.{Zone}")];

    // A browser would use one connection for all sites that share an address.
    private static readonly Dictionary<string, string> OwnAddresses = new(
        ImageHosts.Select((host, index) => KeyValuePair.Create(host, $"12.0.1.{index + 1}"))
    )
    {
        [Ipv4Site] = "12.0.0.4",
        [Ipv6Site] = "2a0f:12::6",
    };

    public static readonly string[] WebAddresses = [SiteIpv4, SiteIpv6, .. OwnAddresses.Values, .. Resolvers];

    public static string[] AddressesOf(string name) =>
        name switch
        {
            CloudflareApi => [CloudflareApiAddress],
            _ when OwnAddresses.TryGetValue(name, out string? address) => [address],
            _ when name.EndsWith($".{Zone}", StringComparison.Ordinal) || ProbeTargets.Contains(name) => [SiteIpv4, SiteIpv6],
            _ => [],
        };
}
