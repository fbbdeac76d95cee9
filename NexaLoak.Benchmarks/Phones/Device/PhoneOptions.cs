using NexaLoak.Benchmarks.Phones.Network;

namespace NexaLoak.Benchmarks.Phones.Device;

/// <summary>Describes a <see cref="Phone"/>.</summary>
internal sealed record PhoneOptions(Carrier Carrier, App App, Uri Subscription)
{
    public IpVersions Versions { get; init; } = IpVersions.Ipv4;

    public LineQuality Quality { get; init; } = new();

    /// <summary>The end of the name of the location that its user has chosen; <c>null</c> for <c>auto</c>.</summary>
    public string? Location { get; init; }

    /// <summary>Whether the core is prepared for <see cref="CoreMemory"/>.</summary>
    public bool MeasuresMemory { get; init; }
}
