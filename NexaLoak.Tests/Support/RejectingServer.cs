using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Grpc.Core;

namespace NexaLoak.Tests.Support;

/// <summary>
/// An HTTP/2 server that ends a gRPC call in the middle of a write, and lets the write continue after the client has closed the stream.
/// With Kestrel this order of events is a rare race.
/// </summary>
internal sealed class RejectingServer : IDisposable
{
    /// <summary>The initial flow-control window of the stream and of the connection.</summary>
    public const int WindowBytes = 65_535;

    private const int PrefaceBytes = 24, HeaderBytes = 9;
    private const byte Data = 0, Headers = 1, Reset = 3, Settings = 4, WindowUpdate = 8;
    private const byte Ack = 1, EndStream = 1, EndHeaders = 4;
    private const byte Connection = 0, Call = 1;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly List<TcpClient> _clients = [];

    public RejectingServer() => _listener.Start();

    public Uri Address => new($"http://{_listener.LocalEndpoint}");

    /// <summary>Accepts a connection and ends its first call once the window is used up. The connection stays open.</summary>
    public Task RejectAsync(StatusCode status) => ServeAsync(status).WaitAsync(Eventually.Limit);

    public void Dispose()
    {
        _listener.Dispose();
        _clients.ForEach(static client => client.Dispose());
    }

    private async Task ServeAsync(StatusCode status)
    {
        TcpClient client = await _listener.AcceptTcpClientAsync();
        _clients.Add(client);
        NetworkStream stream = client.GetStream();
        await stream.ReadExactlyAsync(new byte[PrefaceBytes]);
        await stream.WriteAsync(Frame(Settings, 0, Connection, []));
        await stream.WriteAsync(Frame(Settings, Ack, Connection, []));
        for (int received = 0; received < WindowBytes;)
        {
            received += await SkipToAsync(stream, Data);
        }

        // With one more byte of credit for the stream, the writer waits for the connection, where the end of the stream misses it.
        await stream.WriteAsync(Frame(WindowUpdate, 0, Call, [0, 0, 0, 1]));
        byte[] headers = [.. Field(":status", "200"), .. Field("content-type", "application/grpc")];
        await stream.WriteAsync(Frame(Headers, EndHeaders, Call, headers));
        await stream.WriteAsync(Frame(Headers, EndHeaders | EndStream, Call, Field("grpc-status", $"{status:D}")));
        try
        {
            await SkipToAsync(stream, Reset);
            await stream.WriteAsync(Frame(WindowUpdate, 0, Connection, [1, 0, 0, 0]));
        }
        catch (IOException)
        {
            // A client that has cancelled its write may already have closed the connection.
        }
    }

    /// <summary>Reads through the next frame of a type, and returns the length of its payload.</summary>
    private static async Task<int> SkipToAsync(NetworkStream stream, byte type)
    {
        byte[] header = new byte[HeaderBytes];
        while (true)
        {
            await stream.ReadExactlyAsync(header);
            int length = BinaryPrimitives.ReadInt32BigEndian(header) >>> 8;
            await stream.ReadExactlyAsync(new byte[length]);
            if (header[3] == type)
            {
                return length;
            }
        }
    }

    private static byte[] Frame(byte type, byte flags, byte stream, byte[] payload)
        => [0, 0, (byte)payload.Length, type, flags, 0, 0, 0, stream, .. payload];

    // An HPACK literal without indexing.
    private static byte[] Field(string name, string value)
        => [0, (byte)name.Length, .. Encoding.ASCII.GetBytes(name), (byte)value.Length, .. Encoding.ASCII.GetBytes(value)];
}
