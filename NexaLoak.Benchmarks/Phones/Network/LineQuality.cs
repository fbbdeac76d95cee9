using System.Net;

namespace NexaLoak.Benchmarks.Phones.Network;

/// <summary>The properties of a line. By default, those of a mobile network far from the servers.</summary>
internal sealed record LineQuality
{
    public double RoundTripMs { get; init; } = 150;

    /// <summary>The share of packets that is lost at random, in each direction.</summary>
    public double LossPercent { get; init; }

    /// <summary>Lines with the same seed lose the same packets by their count, which makes paired runs comparable.</summary>
    public int Seed { get; init; }

    public double DownMbits { get; init; } = 20;

    public double UpMbits { get; init; } = 5;

    /// <summary>The IPv4 address of a server whose packets take a line of their own, and that line.</summary>
    public (IPAddress Server, LineQuality Quality)? Detour { get; init; }
}
