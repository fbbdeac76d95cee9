using System.ComponentModel;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record VpnInbound(
    [property: Description("The tag, or the protocol and the port.")] string Name,
    [property: Description("Whether it admits the fleet's users.")] bool HasUsers,
    [property: Description("Whether users get a link to it.")] VpnFeature Link,
    [property: Description("Whether a subscription lists it.")] VpnFeature Subscription,
    [property: Description("Whether the Xray profile has it.")] VpnFeature Xray,
    [property: Description("Whether the sing-box profile has it.")] VpnFeature SingBox,
    [property: Description("Whether the Clash profile has it.")] VpnFeature Clash,
    [property: Description("Whether its traffic counts against quotas.")] VpnFeature Quota,
    [property: Description("Whether device limits hold.")] VpnFeature Devices,
    [property: Description("Whether open connections end when a user loses access.")] VpnFeature Disconnect
)
{
    [Description("The link of each path after the first, which the other fields describe.")]
    public IReadOnlyList<VpnFeature>? FurtherLinks { get; init; }

    [Description("Client settings that some or all apps do not get.")]
    public IReadOnlyList<string>? UnusedSettings { get; init; }
}

internal sealed record VpnFeature(bool Works, [property: Description("How it works, or why it does not.")] string? Detail);
