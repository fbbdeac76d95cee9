using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;

namespace NexaLoak.Benchmarks.Phones.Network;

/// <summary>The stateful middlebox of a phone's provider. Thread-safe.</summary>
internal sealed class Firewall
{
    private const int Ipv6Header = 40;
    private const int FragmentOffsetMask = 0x1FFF;
    private const byte Syn = 2;

    private readonly Lock _lock = new();
    private readonly Dictionary<(bool IsTcp, int LocalPort, IPEndPoint Remote), Flow> _flows = [];
    private readonly List<Predicate<Flow>> _rules = [];
    private int _flowCount;

    /// <summary>The number that the next flow gets.</summary>
    public int FlowCount => Volatile.Read(ref _flowCount);

    /// <summary>From now on, silently drops the packets of matching flows, also of open ones.</summary>
    public void Drop(Predicate<Flow> rule)
    {
        lock (_lock)
        {
            _rules.Add(rule);
        }
    }

    /// <summary>The same, and ends all earlier rules.</summary>
    public void DropOnly(Predicate<Flow> rule)
    {
        lock (_lock)
        {
            _rules.Clear();
            _rules.Add(rule);
        }
    }

    /// <summary>Acts like a NAT whose mappings have expired: open TCP connections hang, and UDP resumes once the phone sends.</summary>
    public void ForgetFlows()
    {
        lock (_lock)
        {
            _flows.Clear();
        }
    }

    public bool Passes(ReadOnlySpan<byte> packet, bool isOutgoing)
    {
        bool isIpv4 = packet[0] >> 4 == 4;
        var protocol = (ProtocolType)packet[isIpv4 ? 9 : 6];
        bool isLaterFragment = isIpv4 && (BinaryPrimitives.ReadUInt16BigEndian(packet[6..]) & FragmentOffsetMask) != 0;
        if (protocol is not (ProtocolType.Tcp or ProtocolType.Udp) || isLaterFragment)
        {
            return true;
        }

        var remote = new IPAddress(isIpv4 ? packet.Slice(isOutgoing ? 16 : 12, 4) : packet.Slice(isOutgoing ? 24 : 8, 16));
        ReadOnlySpan<byte> segment = packet[(isIpv4 ? (packet[0] & 15) * 4 : Ipv6Header)..];
        lock (_lock)
        {
            return Track(protocol == ProtocolType.Tcp, remote, segment, isOutgoing) is { } flow && !_rules.Exists(rule => rule(flow));
        }
    }

    private Flow? Track(bool isTcp, IPAddress address, ReadOnlySpan<byte> segment, bool isOutgoing)
    {
        (int source, int target) = (BinaryPrimitives.ReadUInt16BigEndian(segment), BinaryPrimitives.ReadUInt16BigEndian(segment[2..]));
        var remote = new IPEndPoint(address, isOutgoing ? target : source);
        var key = (isTcp, isOutgoing ? source : target, remote);
        Flow? flow = _flows.GetValueOrDefault(key);
        if (!isOutgoing)
        {
            flow?.ReceivedBytes += segment.Length;
            return flow;
        }

        uint sequence = isTcp ? BinaryPrimitives.ReadUInt32BigEndian(segment[4..]) : 0;
        if (isTcp && (segment[13] & Syn) == 0)
        {
            flow?.AddSegment(sequence, segment[((segment[12] >> 4) * 4)..]);
            return flow;
        }

        return flow?.FirstSequence == sequence ? flow : _flows[key] = new Flow(isTcp, remote, _flowCount++, sequence);
    }
}
