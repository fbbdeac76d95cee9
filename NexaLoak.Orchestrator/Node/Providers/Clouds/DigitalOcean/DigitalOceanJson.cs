using System.Text.Json;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Providers.Clouds.DigitalOcean;

/// <summary>The parts of DigitalOcean's answers that matter.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(Droplets))]
[JsonSerializable(typeof(DropletReply))]
[JsonSerializable(typeof(ReservedIps))]
[JsonSerializable(typeof(ReservedIpReply))]
[JsonSerializable(typeof(DropletSizes))]
[JsonSerializable(typeof(DropletActionReply))]
[JsonSerializable(typeof(DropletImages))]
[JsonSerializable(typeof(DropletMetrics))]
internal sealed partial class DigitalOceanJson : JsonSerializerContext;

internal sealed record Droplets([property: JsonPropertyName("droplets")] IReadOnlyList<Droplet> Items, DropletLinks? Links)
    : DropletList(Links);

internal sealed record DropletReply(Droplet Droplet, DropletActionLinks? Links);

internal sealed record Droplet(
    long Id, string? Name, string Status, IReadOnlyList<string>? Tags, DropletNetworks? Networks, string? SizeSlug, DropletRegion? Region);

internal sealed record DropletRegion(string? Slug);

internal sealed record DropletNetworks(IReadOnlyList<DropletAddress>? V4);

internal sealed record DropletAddress(string IpAddress, string Type);

internal sealed record ReservedIps([property: JsonPropertyName("reserved_ips")] IReadOnlyList<ReservedIp> Items, DropletLinks? Links)
    : DropletList(Links);

internal sealed record DropletActionReply(DropletAction Action);

internal sealed record DropletAction(long Id, string? Status);

internal sealed record ReservedIpReply(ReservedIp ReservedIp, DropletActionLinks? Links);

internal sealed record DropletActionLinks(IReadOnlyList<DropletAction>? Actions);

internal sealed record ReservedIp(string Ip, DropletPlace? Droplet, DropletRegion? Region);

internal sealed record DropletPlace(long Id);

internal sealed record DropletSizes(IReadOnlyList<DropletSize> Sizes, DropletLinks? Links) : DropletList(Links);

internal sealed record DropletSize(
    string Slug, double Memory, decimal PriceMonthly, bool Available, IReadOnlyList<string> Regions, double Transfer = 0);

internal sealed record DropletImages(IReadOnlyList<DropletImage> Images, DropletLinks? Links) : DropletList(Links);

internal sealed record DropletImage(long Id, string? Slug, string? Status, IReadOnlyList<string> Regions);

internal sealed record DropletMetrics(DropletMetricsData Data);

internal sealed record DropletMetricsData(IReadOnlyList<DropletSeries> Result);

// Pairs of a Unix time and a number in quotes.
internal sealed record DropletSeries(JsonElement Values);

internal abstract record DropletList(DropletLinks? Links) : ICloudPage
{
    public string? NextQuery(int number) => string.IsNullOrEmpty(Links?.Pages?.Next) ? null : $"page={number + 1}";
}

internal sealed record DropletLinks(DropletPages? Pages);

internal sealed record DropletPages(string? Next);
