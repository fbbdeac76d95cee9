using System.Globalization;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>Ports of an inbound, or those that a firewall must let in.</summary>
/// <param name="Protocol"><c>tcp</c> or <c>udp</c>.</param>
/// <param name="First">The lowest port.</param>
/// <param name="Last">The highest port.</param>
internal sealed record PortRange(string Protocol, int First, int Last)
{
    /// <summary>The most ranges that <c>Packaging/change-network</c> accepts.</summary>
    public const int MaxCount = 256;

    /// <summary>Parses a list such as <c>443,1000-2000</c>, and skips what is no port.</summary>
    public static IEnumerable<PortRange> Parse(string protocol, string ports) =>
        from item in ports.Split(',')
        let ends = item.Split('-')
        let range = new PortRange(protocol, Number(ends[0]), Number(ends[^1]))
        where range.First > 0 && range.First <= range.Last
        select range;

    /// <summary>The inverse of <see cref="Write"/>.</summary>
    public static IEnumerable<PortRange> Read(IEnumerable<string> lines) =>
        lines.SelectMany(line => line.Split(' ') is [("tcp" or "udp") and var protocol, var ports] ? Parse(protocol, ports) : []);

    /// <summary>The input of <c>Packaging/change-network</c>: a line each, in order.</summary>
    public static string Write(IEnumerable<PortRange> ranges) =>
        string.Concat(
            ranges
                .Distinct()
                .OrderBy(range => range.First)
                .ThenBy(range => range.ToString(), StringComparer.Ordinal)
                .Select(range => $"{range}\n")
        );

    public bool Contains(int port) => First <= port && port <= Last;

    /// <summary>Such as <c>tcp 443</c> or <c>udp 1000-2000</c>.</summary>
    public override string ToString() =>
        First == Last ? FormattableString.Invariant($"{Protocol} {First}") : FormattableString.Invariant($"{Protocol} {First}-{Last}");

    private static int Number(string text) => ushort.TryParse(text, CultureInfo.InvariantCulture, out ushort port) ? port : 0;
}
