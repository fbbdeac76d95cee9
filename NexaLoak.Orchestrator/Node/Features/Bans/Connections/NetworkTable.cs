using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace NexaLoak.Orchestrator.Features.Bans.Connections;

/// <summary>
/// Tells which network an address belongs to: by a table with lines of <c>CIDR,AS number,country</c>, or else by its first 16 bits. Networks are compared between servers, so that all
/// of them need the same table.
/// </summary>
internal sealed class NetworkTable : INetworks
{
    // Ranges in ascending order of their first address; where ranges overlap, the narrower one comes later.
    private readonly (uint First, uint Last, string Network, string Country)[] _ranges;

    private NetworkTable((uint, uint, string, string)[] ranges) => _ranges = ranges;

    /// <summary>Without a table.</summary>
    public static NetworkTable None { get; } = new([]);

    /// <summary>Reads a table. Lines that name no IPv4 range are passed over: such tables come from many hands, and have headings and IPv6.</summary>
    /// <exception cref="InvalidDataException">No line can be used.</exception>
    public static NetworkTable Read(IEnumerable<string> lines)
    {
        (uint First, uint Last, string, string)[] ranges = [.. lines.Select(ReadLine).OfType<(uint, uint, string, string)>()];
        return ranges.Length > 0
            ? new NetworkTable([.. ranges.OrderBy(range => range.First).ThenByDescending(range => range.Last)])
            : throw new InvalidDataException("no line has the form 5.160.0.0/16,AS42337,IR");
    }

    /// <inheritdoc/>
    public (string Network, string Country) Find(IPAddress address)
    {
        if (address.AddressFamily != AddressFamily.InterNetwork)
        {
            byte[] bytes = address.GetAddressBytes();
            return (string.Create(CultureInfo.InvariantCulture, $"{bytes[0]:x2}{bytes[1]:x2}:{bytes[2]:x2}{bytes[3]:x2}::/32"), "");
        }

        uint wanted = ToNumber(address);
        int place = Array.FindLastIndex(_ranges, LastBefore(wanted), range => range.First <= wanted && wanted <= range.Last);
        return place >= 0
            ? (_ranges[place].Network, _ranges[place].Country)
            : (string.Create(CultureInfo.InvariantCulture, $"{wanted >> 24}.{(wanted >> 16) & 0xFF}.0.0/16"), "");
    }

    private int LastBefore(uint wanted)
    {
        int low = 0;
        int high = _ranges.Length;
        while (low < high)
        {
            int middle = (low + high) / 2;
            (low, high) = _ranges[middle].First <= wanted ? (middle + 1, high) : (low, middle);
        }

        return low - 1;
    }

    private static (uint, uint, string, string)? ReadLine(string line)
    {
        string[] parts = line.Split([',', ';', '\t'], StringSplitOptions.TrimEntries);
        if (parts.Length < 2 || !IPNetwork.TryParse(parts[0].Trim('"'), out IPNetwork range) || range.BaseAddress.AddressFamily != AddressFamily.InterNetwork)
        {
            return null;
        }

        string number = parts[1].Trim('"').TrimStart('A', 'S', 'a', 's');
        if (!uint.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out uint autonomous))
        {
            return null;
        }

        uint first = ToNumber(range.BaseAddress);
        string country = parts.Length > 2 ? parts[2].Trim('"').ToUpperInvariant() : "";
        return (first, first + (uint)((1UL << (32 - range.PrefixLength)) - 1), string.Create(CultureInfo.InvariantCulture, $"AS{autonomous}"), country.Length == 2 ? country : "");
    }

    private static uint ToNumber(IPAddress address) => BinaryPrimitives.ReadUInt32BigEndian(address.GetAddressBytes());
}
