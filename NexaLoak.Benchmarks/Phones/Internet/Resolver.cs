using System.Buffers.Binary;
using System.Net;
using System.Text;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;

namespace NexaLoak.Benchmarks.Phones.Internet;

/// <summary>Answers queries for the addresses of the mocks and of the fleet, as a recursive resolver without a cache (RFC 1035).</summary>
internal sealed class Resolver(CloudflareEmulator cloudflare)
{
    private const byte HeaderBytes = 12;
    private const byte A = 1;
    private const byte Aaaa = 28;
    private const byte TtlSeconds = 60;
    private const byte NoError = 0x80;
    private const byte NoSuchName = 0x83;

    public IEnumerable<string> AddressesOf(string name) =>
        cloudflare
            .Records.Where(record => record.Name == name && record.Type is "A" or "AAAA")
            .Select(record => record.Content)
            .Concat(Names.AddressesOf(name));

    public byte[] Answer(byte[] query)
    {
        List<string> labels = [];
        int end = HeaderBytes;
        for (; query[end] > 0; end += query[end] + 1)
        {
            labels.Add(Encoding.ASCII.GetString(query, end + 1, query[end]).ToLowerInvariant());
        }

        int type = BinaryPrimitives.ReadUInt16BigEndian(query.AsSpan(end + 1));
        byte[][] all = [.. AddressesOf(string.Join('.', labels)).Select(address => IPAddress.Parse(address).GetAddressBytes())];
        byte[][] matching = [.. all.Where(address => TypeOf(address) == type)];
        byte[] header = [query[0], query[1], 0x81, all.Length > 0 ? NoError : NoSuchName, 0, 1, 0, (byte)matching.Length, 0, 0, 0, 0];
        return [.. header, .. query[HeaderBytes..(end + 5)], .. matching.SelectMany(Record)];
    }

    private static byte TypeOf(byte[] address) => address.Length == 4 ? A : Aaaa;

    // Its name points to that of the question.
    private static byte[] Record(byte[] address) =>
        [0xC0, HeaderBytes, 0, TypeOf(address), 0, 1, 0, 0, 0, TtlSeconds, 0, (byte)address.Length, .. address];
}
