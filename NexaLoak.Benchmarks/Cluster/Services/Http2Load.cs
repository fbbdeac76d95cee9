using System.Buffers;
using System.Buffers.Binary;
using System.Diagnostics;
using System.Net.Sockets;
using System.Text;
using NexaLoak.Benchmarks.Cluster.Measuring;
using NexaLoak.Benchmarks.Cluster.Workload;

namespace NexaLoak.Benchmarks.Cluster.Services;

/// <summary>
/// Keeps small requests in flight on one plaintext HTTP/2 connection (RFC 9113, RFC 7541). It writes the frames itself, because the
/// client shares the CPU with the servers, and h2load cannot vary a request's body. Use an instance once.
/// </summary>
/// <param name="server">The server's address.</param>
/// <param name="headers">Those of every request, beginning with <c>:method</c>.</param>
/// <param name="writes">Supplies the writes, and learns which were acknowledged.</param>
/// <param name="encode">Creates the request for a write.</param>
internal sealed class Http2Load(
    Uri server,
    (string Name, string Value)[] headers,
    WriteSequence writes,
    Func<Write, (string Path, byte[] Body)> encode
)
{
    private const int FrameHeaderBytes = 9;
    private const int InitialWindow = 65_535;
    private const int MaxBodyBytes = 256;
    private const int StaticTableLength = 61;
    private const byte EndStream = 1;
    private const byte Ack = 1;
    private const byte EndHeaders = 4;
    private const byte LiteralPath = 0x04;
    private const byte NewTableEntry = 0x40;
    private const byte Indexed = 0x80;
    private const byte Status200 = Indexed | 8;

    private readonly (string Name, string Value)[] _headers = [(":scheme", "http"), (":authority", server.Authority), .. headers];
    private readonly ArrayBufferWriter<byte> _output = new();
    private readonly ArrayBufferWriter<byte> _block = new();
    private readonly Dictionary<int, (Write Write, long SentAt, bool IsOk, bool HasBody)> _open = [];
    private readonly LatencyHistogram _latencies = new();
    private int _nextStream = 1;
    private long _window = InitialWindow;
    private int _failed;

    private enum FrameType : byte
    {
        Data = 0,
        Headers = 1,
        Reset = 3,
        Settings = 4,
        Ping = 6,
        GoAway = 7,
        WindowUpdate = 8,
    }

    /// <summary>A request succeeds with status 200 and a body. A failed gRPC call has that status too, but no body.</summary>
    public LoadResult Run(int inFlight, TimeSpan time)
    {
        using var client = new TcpClient(server.Host, server.Port) { NoDelay = true, ReceiveTimeout = (int)Poll.Timeout.TotalMilliseconds };
        NetworkStream connection = client.GetStream();
        _output.Write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8);
        WriteFrame(FrameType.Settings, 0, 0, []);
        WriteFrame(FrameType.WindowUpdate, 0, 0, [0x7f, 0, 0, 0]);
        byte[] input = new byte[64 << 10];
        int length = 0;
        var clock = Stopwatch.StartNew();
        for (bool isSending = true; isSending || _open.Count > 0; isSending = clock.Elapsed < time)
        {
            while (isSending && _open.Count < inFlight && _window >= MaxBodyBytes)
            {
                WriteRequest();
            }

            if (_output.WrittenCount > 0)
            {
                connection.Write(_output.WrittenSpan);
                _output.ResetWrittenCount();
            }

            length += connection.ReadAtLeast(input.AsSpan(length), 1);
            ReadOnlySpan<byte> rest = ReadFrames(input.AsSpan(0, length));
            rest.CopyTo(input);
            length = rest.Length;
        }

        return _latencies.Summarize(clock.Elapsed, _failed);
    }

    private ReadOnlySpan<byte> ReadFrames(ReadOnlySpan<byte> input)
    {
        while (
            input.Length >= FrameHeaderBytes
            && FrameHeaderBytes + (BinaryPrimitives.ReadInt32BigEndian(input) >>> 8) is var end
            && end <= input.Length
        )
        {
            OnFrame((FrameType)input[3], input[4], BinaryPrimitives.ReadInt32BigEndian(input[5..]), input[FrameHeaderBytes..end]);
            input = input[end..];
        }

        return input;
    }

    private void OnFrame(FrameType type, byte flags, int stream, ReadOnlySpan<byte> payload)
    {
        switch (type)
        {
            case FrameType.Headers or FrameType.Data when _open.Remove(stream, out var request):
                request.IsOk |= type == FrameType.Headers && payload is [Status200, ..];
                request.HasBody |= type == FrameType.Data && !payload.IsEmpty;
                if ((flags & EndStream) == 0)
                {
                    _open[stream] = request;
                }
                else if (request.IsOk && request.HasBody)
                {
                    _latencies.Add(Stopwatch.GetElapsedTime(request.SentAt));
                    writes.Acknowledge(request.Write);
                }
                else
                {
                    _failed++;
                }

                break;
            case FrameType.Reset when _open.Remove(stream):
                _failed++;
                break;
            case FrameType.Settings or FrameType.Ping when (flags & Ack) == 0:
                WriteFrame(type, Ack, 0, type == FrameType.Ping ? payload : []);
                break;
            case FrameType.WindowUpdate when stream == 0:
                _window += BinaryPrimitives.ReadInt32BigEndian(payload);
                break;
            case FrameType.GoAway:
                throw new IOException($"The server closed the connection with error {BinaryPrimitives.ReadInt32BigEndian(payload[4..])}.");
        }
    }

    private void WriteRequest()
    {
        Write write = writes.Next();
        (string path, byte[] body) = encode(write);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(body.Length, MaxBodyBytes);
        _block.ResetWrittenCount();
        _block.Write([LiteralPath]);
        WriteText(path);
        for (int i = 0; i < _headers.Length; i++)
        {
            // The first request adds its headers to the server's table, in which the newest has the lowest index.
            _block.Write([_nextStream == 1 ? NewTableEntry : (byte)(Indexed | (StaticTableLength + _headers.Length - i))]);
            if (_nextStream == 1)
            {
                WriteText(_headers[i].Name);
                WriteText(_headers[i].Value);
            }
        }

        WriteFrame(FrameType.Headers, (byte)(body is [] ? EndHeaders | EndStream : EndHeaders), _nextStream, _block.WrittenSpan);
        if (body is not [])
        {
            WriteFrame(FrameType.Data, EndStream, _nextStream, body);
        }

        _open[_nextStream] = (write, Stopwatch.GetTimestamp(), false, false);
        _window -= body.Length;
        _nextStream += 2;
    }

    private void WriteText(string text)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(text.Length, sbyte.MaxValue);
        _block.Write([(byte)text.Length]);
        Encoding.ASCII.GetBytes(text, _block);
    }

    private void WriteFrame(FrameType type, byte flags, int stream, ReadOnlySpan<byte> payload)
    {
        Span<byte> header = _output.GetSpan(FrameHeaderBytes);
        BinaryPrimitives.WriteInt32BigEndian(header, (payload.Length << 8) | (byte)type);
        header[4] = flags;
        BinaryPrimitives.WriteInt32BigEndian(header[5..], stream);
        _output.Advance(FrameHeaderBytes);
        _output.Write(payload);
    }
}
