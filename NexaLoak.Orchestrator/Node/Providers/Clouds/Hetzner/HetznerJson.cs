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
internal sealed partial class HetznerJson : JsonSerializerContext;

internal sealed record HetznerServers(IReadOnlyList<HetznerServer> Servers, HetznerMeta Meta);

internal sealed record HetznerServerReply(HetznerServer Server);

internal sealed record HetznerServer(long Id, string Status, IReadOnlyDictionary<string, string>? Labels, HetznerNetwork? PublicNet);

internal sealed record HetznerNetwork(HetznerIpv4? Ipv4);

internal sealed record HetznerIpv4(string? Ip);

internal sealed record HetznerAddresses(IReadOnlyList<HetznerAddress> FloatingIps, HetznerMeta Meta);

internal sealed record HetznerAddressReply(HetznerAddress FloatingIp);

internal sealed record HetznerAddress(long Id, string Ip, long? Server, IReadOnlyDictionary<string, string>? Labels);

internal sealed record HetznerActionReply(HetznerAction Action);

internal sealed record HetznerAction(long Id, string Status, HetznerActionError? Error);

internal sealed record HetznerActionError(string? Message);

internal sealed record HetznerSizes(IReadOnlyList<HetznerSize> ServerTypes);

internal sealed record HetznerSize(string Name, IReadOnlyList<HetznerPrice> Prices);

internal sealed record HetznerPrice(string Location, HetznerAmount PriceMonthly);

internal sealed record HetznerAmount(string Gross);

internal sealed record HetznerMeta(HetznerPage Pagination);

internal sealed record HetznerPage(int? NextPage);
