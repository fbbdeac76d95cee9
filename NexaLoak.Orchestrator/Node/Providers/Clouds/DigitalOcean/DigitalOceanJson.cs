using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Providers.Clouds.DigitalOcean;

/// <summary>The parts of DigitalOcean's answers that matter.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(Droplets))]
[JsonSerializable(typeof(DropletReply))]
[JsonSerializable(typeof(ReservedIps))]
[JsonSerializable(typeof(ReservedIpReply))]
[JsonSerializable(typeof(DropletSizes))]
[JsonSerializable(typeof(ReservedIpActionReply))]
internal sealed partial class DigitalOceanJson : JsonSerializerContext;

internal sealed record Droplets([property: JsonPropertyName("droplets")] IReadOnlyList<Droplet> Items, DropletLinks? Links);

internal sealed record DropletReply(Droplet Droplet);

internal sealed record Droplet(long Id, string? Name, string Status, IReadOnlyList<string>? Tags, DropletNetworks? Networks);

internal sealed record DropletNetworks(IReadOnlyList<DropletAddress>? V4);

internal sealed record DropletAddress(string IpAddress, string Type);

internal sealed record ReservedIps([property: JsonPropertyName("reserved_ips")] IReadOnlyList<ReservedIp> Items, DropletLinks? Links);

internal sealed record ReservedIpActionReply(ReservedIpAction? Action);

internal sealed record ReservedIpAction(long Id, string? Status);

internal sealed record ReservedIpReply(ReservedIp ReservedIp);

internal sealed record ReservedIp(string Ip, DropletPlace? Droplet);

internal sealed record DropletPlace(long Id);

internal sealed record DropletSizes(IReadOnlyList<DropletSize> Sizes);

internal sealed record DropletSize(string Slug, decimal PriceMonthly, IReadOnlyList<string>? Regions);

internal sealed record DropletLinks(DropletPages? Pages);

internal sealed record DropletPages(string? Next);
