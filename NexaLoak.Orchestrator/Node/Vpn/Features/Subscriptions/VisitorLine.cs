using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Text;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>The line by which the VPN service tells whom it hands on, in version 1 of the PROXY protocol.</summary>
/// <param name="Source">The visitor; <c>null</c> when the line does not tell.</param>
/// <param name="Target">The address that he has connected to.</param>
/// <param name="Bytes">The line itself; none where the service writes none.</param>
internal sealed record VisitorLine(IPEndPoint? Source, IPEndPoint? Target, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>The maximum length of the line in bytes.</summary>
    public const int Longest = 107;

    private const string Beginning = "PROXY ";
    private static readonly byte[] Signature = [0x0D, 0x0A, 0x0D, 0x0A, 0x00, 0x0D, 0x0A, 0x51, 0x55, 0x49, 0x54, 0x0A];

    /// <summary>Whether the node's site has written it. No inbound has port 0.</summary>
    public bool IsFromSite => Target?.Port == 0;

    /// <summary>The line that the node's site writes. Visitors share its connections, so each request names its own.</summary>
    public static ReadOnlyMemory<byte> FromSite { get; } = "PROXY TCP4 0.0.0.0 0.0.0.0 0 0\r\n"u8.ToArray();

    /// <summary>Reads it off the beginning of what has come; <c>null</c> while some of it is missing.</summary>
    public static VisitorLine? Read(ReadOnlyMemory<byte> sent)
    {
        string text = Encoding.Latin1.GetString(sent.Span[..Math.Min(sent.Length, Longest)]);
        if (!text.StartsWith(Beginning, StringComparison.Ordinal))
        {
            return text.Length > 0 && !Beginning.StartsWith(text, StringComparison.Ordinal) ? new VisitorLine(null, null, ReadOnlyMemory<byte>.Empty) : null;
        }

        int end = text.IndexOf("\r\n", StringComparison.Ordinal);
        return end < 0 ? null
            : text[..end].Split(' ') is [_, _, var source, var target, var sourcePort, var targetPort]
                ? new VisitorLine(Parse(source, sourcePort), Parse(target, targetPort), sent[..(end + 2)])
                : new VisitorLine(null, null, sent[..(end + 2)]);
    }

    /// <summary>The same for somebody who wants to hear it in another version; nothing for version 0.</summary>
    public ReadOnlyMemory<byte> In(int version) => version switch
    {
        0 => ReadOnlyMemory<byte>.Empty,
        1 => Bytes,
        _ => Binary(),
    };

    private static IPEndPoint? Parse(string address, string port) =>
        IPAddress.TryParse(address, out IPAddress? parsed) && ushort.TryParse(port, NumberStyles.None, CultureInfo.InvariantCulture, out ushort number) ? new IPEndPoint(parsed, number) : null;

    private byte[] Binary()
    {
        if (Source is null || Target is null || Source.AddressFamily != Target.AddressFamily)
        {
            // "Local": the connection speaks for nobody.
            return [.. Signature, 0x20, 0, 0, 0];
        }

        byte[] addresses = [.. Source.Address.GetAddressBytes(), .. Target.Address.GetAddressBytes(), 0, 0, 0, 0];
        BinaryPrimitives.WriteUInt16BigEndian(addresses.AsSpan(addresses.Length - 4), (ushort)Source.Port);
        BinaryPrimitives.WriteUInt16BigEndian(addresses.AsSpan(addresses.Length - 2), (ushort)Target.Port);
        return [.. Signature, 0x21, (byte)(addresses.Length == 12 ? 0x11 : 0x21), 0, (byte)addresses.Length, .. addresses];
    }
}
