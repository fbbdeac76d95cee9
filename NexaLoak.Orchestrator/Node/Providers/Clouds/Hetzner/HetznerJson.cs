using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Providers.Clouds.Hetzner;

/// <summary>The parts of Hetzner's answers that matter.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(HetznerServers))]
[JsonSerializable(typeof(HetznerServerReply))]
[JsonSerializable(typeof(HetznerAddresses))]
[JsonSerializable(typeof(HetznerAddressReply))]
[JsonSerializable(typeof(HetznerSizes))]
[JsonSerializable(typeof(HetznerActionReply))]
[JsonSerializable(typeof(HetznerImages))]
[JsonSerializable(typeof(HetznerPricingReply))]
internal sealed partial class HetznerJson : JsonSerializerContext;

internal sealed record HetznerServers(IReadOnlyList<HetznerServer> Servers, HetznerMeta Meta) : HetznerList(Meta);

internal sealed record HetznerServerReply(HetznerServer Server, HetznerAction? Action);

internal sealed record HetznerServer(
    long Id, string Status, IReadOnlyDictionary<string, string>? Labels, HetznerNetwork? PublicNet, HetznerName? ServerType,
    HetznerName? Location, long? OutgoingTraffic, long? IncludedTraffic);

internal sealed record HetznerName(string Name);

internal sealed record HetznerNetwork(HetznerIpv4? Ipv4);

internal sealed record HetznerIpv4(string? Ip);

internal sealed record HetznerAddresses(IReadOnlyList<HetznerAddress> FloatingIps, HetznerMeta Meta) : HetznerList(Meta);

internal sealed record HetznerAddressReply(HetznerAddress FloatingIp, HetznerAction? Action);

internal sealed record HetznerAddress(
    long Id, string Ip, long? Server, IReadOnlyDictionary<string, string>? Labels, HetznerName? HomeLocation);

internal sealed record HetznerActionReply(HetznerAction Action);

internal sealed record HetznerAction(long Id, string Status, HetznerActionError? Error);

internal sealed record HetznerActionError(string? Code, string? Message);

internal sealed record HetznerSizes(IReadOnlyList<HetznerSize> ServerTypes, HetznerMeta Meta) : HetznerList(Meta);

internal sealed record HetznerSize(
    string Name, string Architecture, double Memory, IReadOnlyList<HetznerStock> Locations, IReadOnlyList<HetznerPrice> Prices);

internal sealed record HetznerStock(string Name, HetznerDeprecation? Deprecation, bool Available = true);

internal sealed record HetznerDeprecation(DateTimeOffset UnavailableAfter);

internal sealed record HetznerImages(IReadOnlyList<HetznerImage> Images, HetznerMeta Meta) : HetznerList(Meta);

internal sealed record HetznerImage(
    long Id, string? Name, string Type, string Status, string Architecture, string? OsFlavor, string? OsVersion);

internal sealed record HetznerPricingReply(HetznerPricing Pricing);

internal sealed record HetznerPricing(
    string Currency, IReadOnlyList<HetznerAddressPrices> PrimaryIps, IReadOnlyList<HetznerAddressPrices> FloatingIps);

internal sealed record HetznerAddressPrices(string Type, IReadOnlyList<HetznerPrice> Prices);

internal sealed record HetznerPrice(string Location, HetznerAmount PriceMonthly, long? IncludedTraffic, HetznerAmount? PricePerTbTraffic);

internal sealed record HetznerAmount(string Gross);

internal abstract record HetznerList(HetznerMeta Meta) : ICloudPage
{
    public string? NextQuery(int number) => Meta.Pagination.NextPage is { } next ? $"page={next}" : null;
}

internal sealed record HetznerMeta(HetznerPage Pagination);

internal sealed record HetznerPage(int? NextPage);
