using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Providers.Clouds.Vultr;

/// <summary>The parts of Vultr's answers that matter.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(VultrInstances))]
[JsonSerializable(typeof(VultrInstanceReply))]
[JsonSerializable(typeof(VultrAddresses))]
[JsonSerializable(typeof(VultrAddressReply))]
[JsonSerializable(typeof(VultrPlans))]
[JsonSerializable(typeof(VultrAvailability))]
[JsonSerializable(typeof(VultrSystems))]
[JsonSerializable(typeof(VultrAccountReply))]
[JsonSerializable(typeof(VultrBandwidth))]
internal sealed partial class VultrJson : JsonSerializerContext;

internal sealed record VultrInstances(IReadOnlyList<VultrInstance> Instances, VultrMeta Meta) : ICloudPage
{
    public string? NextQuery(int number) => Meta.NextQuery();
}

internal sealed record VultrInstanceReply(VultrInstance Instance);

internal sealed record VultrInstance(
    string Id, string? Label, string? MainIp, string? Status, string? PowerStatus, IReadOnlyList<string>? Tags, string? Plan,
    string? Region);

internal sealed record VultrAddresses([property: JsonPropertyName("ipv4s")] IReadOnlyList<VultrAddress> Items, VultrMeta? Meta)
    : ICloudPage
{
    public string? NextQuery(int number) => Meta?.NextQuery();
}

internal sealed record VultrAddressReply([property: JsonPropertyName("ipv4")] VultrAddress Address);

internal sealed record VultrAddress(string Ip, string? Type);

internal sealed record VultrPlans(IReadOnlyList<VultrPlan> Plans, VultrMeta Meta) : ICloudPage
{
    public string? NextQuery(int number) => Meta.NextQuery();
}

internal sealed record VultrPlan(
    string Id, double Ram, decimal MonthlyCost, IReadOnlyList<string> Locations, IReadOnlyDictionary<string, VultrCost>? LocationCost,
    double Bandwidth = 0);

internal sealed record VultrCost(decimal MonthlyCost = 0);

internal sealed record VultrAvailability(IReadOnlyList<string> AvailablePlans);

internal sealed record VultrSystems(IReadOnlyList<VultrSystem> Os, VultrMeta Meta) : ICloudPage
{
    public string? NextQuery(int number) => Meta.NextQuery();
}

internal sealed record VultrSystem(int Id, string Name);

internal sealed record VultrAccountReply(VultrAccount Account);

internal sealed record VultrAccount(IReadOnlyList<string>? Acls);

internal sealed record VultrBandwidth(IReadOnlyDictionary<string, VultrDay> Bandwidth);

internal sealed record VultrDay(long OutgoingBytes);

internal sealed record VultrMeta(VultrLinks Links)
{
    public string? NextQuery() => string.IsNullOrEmpty(Links.Next) ? null : $"cursor={Uri.EscapeDataString(Links.Next)}";
}

internal sealed record VultrLinks(string? Next);
