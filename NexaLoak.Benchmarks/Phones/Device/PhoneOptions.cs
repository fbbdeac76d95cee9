using NexaLoak.Benchmarks.Phones.Network;

namespace NexaLoak.Benchmarks.Phones.Device;

/// <summary>Describes a <see cref="Phone"/>.</summary>
internal sealed record PhoneOptions(Carrier Carrier, App App, Uri Subscription)
{
    public IpVersions Versions { get; init; } = IpVersions.Ipv4;

    public LineQuality Quality { get; init; } = new();

    /// <summary>Whether the core is prepared for <see cref="CoreMemory"/>. Nothing else changes a profile.</summary>
    public bool MeasuresMemory { get; init; }
}
