using System.Buffers.Binary;
using System.Net;
using System.Text;

namespace NexaLoak.Benchmarks.Phones.Network;

/// <summary>What a middlebox sees of a phone's TCP connection or UDP flow.</summary>
internal sealed class Flow(bool isTcp, IPEndPoint remote, int number, uint firstSequence)
{
    private const int InspectedBytes = 4096;
    private const int RecordHeader = 5;
    private const byte EncryptedRecord = 23;

    private byte[] _sent = [];

    public bool IsTcp => isTcp;

    public IPEndPoint Remote => remote;

    /// <summary>How many flows began before it.</summary>
    public int Number => number;

    public uint FirstSequence => firstSequence;

    /// <summary>What the server has sent, with the TCP or UDP headers.</summary>
    public long ReceivedBytes { get; set; }

    /// <summary>Whether its TLS handshake offers ALPS for HTTP/2, under the old or the new number, as only Chromium does.</summary>
    public bool LooksLikeChrome =>
        _sent.AsSpan().IndexOf("\0\u0005\0\u0003\u0002h2"u8) is > 2 and var offset && _sent[(offset - 2)..offset] is [0x44, 0x69 or 0xCD];

    public bool HasSentData => _sent.Length > 0;

    /// <summary>The size of the phone's first TLS 1.3 record with application data, which follows its encrypted Finished.</summary>
    public int? FirstRecordSize
    {
        get
        {
            for (int offset = 0, encrypted = 0; offset + RecordHeader <= _sent.Length; )
            {
                int size = BinaryPrimitives.ReadUInt16BigEndian(_sent.AsSpan(offset + 3));
                if (_sent[offset] == EncryptedRecord && ++encrypted == 2)
                {
                    return size;
                }

                offset += RecordHeader + size;
            }

            return null;
        }
    }

    public bool HasSent(string text) => _sent.AsSpan().IndexOf(Encoding.ASCII.GetBytes(text)) >= 0;

    /// <summary>Reassembles the beginning of what the phone sends over TCP.</summary>
    public void AddSegment(uint sequence, ReadOnlySpan<byte> payload)
    {
        uint known = unchecked(firstSequence + 1 + (uint)_sent.Length - sequence);
        if (_sent.Length < InspectedBytes && known < payload.Length)
        {
            _sent = [.. _sent, .. payload[(int)known..]];
        }
    }
}
