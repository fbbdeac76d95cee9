using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Providers.Clouds.Vultr;

/// <summary>The parts of Vultr's answers that matter.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(VultrInstances))]
[JsonSerializable(typeof(VultrInstanceReply))]
[JsonSerializable(typeof(VultrAddresses))]
[JsonSerializable(typeof(VultrAddressReply))]
[JsonSerializable(typeof(VultrPlans))]
internal sealed partial class VultrJson : JsonSerializerContext;

internal sealed record VultrInstances(IReadOnlyList<VultrInstance> Instances, VultrMeta Meta);

internal sealed record VultrInstanceReply(VultrInstance Instance);

internal sealed record VultrInstance(
    string Id, string? Label, string? MainIp, string? Status, string? PowerStatus, string? ServerStatus, IReadOnlyList<string>? Tags);

internal sealed record VultrAddresses([property: JsonPropertyName("ipv4s")] IReadOnlyList<VultrAddress> Items);

internal sealed record VultrAddressReply([property: JsonPropertyName("ipv4")] VultrAddress Address);

internal sealed record VultrAddress(string Ip);

internal sealed record VultrPlans(IReadOnlyList<VultrPlan> Plans);

internal sealed record VultrPlan(string Id, decimal MonthlyCost, IReadOnlyList<string>? Locations);

internal sealed record VultrMeta(VultrLinks Links);

internal sealed record VultrLinks(string? Next);
