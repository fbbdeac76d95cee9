using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>Sends as many megabytes as it is asked for, and who asks for them through a VLESS server.</summary>
internal sealed class ByteSource : IDisposable
{
    public const int Megabyte = 1 << 20;
    public const int RequestBytes = sizeof(int);
    private const string Target = "website.example.com";

    private const int Piece = 1 << 16;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly TimeSpan _pause;
    private long _sent;

    /// <param name="pause">Time to wait after each megabyte.</param>
    public ByteSource(TimeSpan pause = default)
    {
        _pause = pause;
        _listener.Start();
        _ = ServeAsync();
    }

    public string Place => string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{((IPEndPoint)_listener.LocalEndpoint).Port}");

    /// <summary>At least as many bytes as have left here.</summary>
    public long Sent => Volatile.Read(ref _sent);

    /// <summary>What a user sends to a server who wants some: VLESS by hand.</summary>
    public static byte[] Request(string user, int megabytes)
    {
        byte[] wish = new byte[RequestBytes];
        BinaryPrimitives.WriteInt32BigEndian(wish, megabytes);
        return [0, .. Guid.Parse(user).ToByteArray(bigEndian: true), 0, 1, 0, 80, 2, (byte)Target.Length, .. Encoding.ASCII.GetBytes(Target), .. wish];
    }

    /// <summary>Gets some through a server. False when the server does not let the user in, and then nothing has passed.</summary>
    /// <param name="server">The server's port for users.</param>
    /// <param name="user">The user's UUID.</param>
    /// <param name="megabytes">How many.</param>
    /// <param name="passed">Told of what has come.</param>
    public static async Task<bool> TryGetAsync(IPEndPoint server, string user, int megabytes, Action<int>? passed = null)
    {
        using var client = new TcpClient();
        try
        {
            await client.ConnectAsync(server);
            await client.GetStream().WriteAsync(Request(user, megabytes));

            // Its version and no additions come first.
            byte[] piece = new byte[Megabyte];
            await client.GetStream().ReadExactlyAsync(piece.AsMemory(0, 2));
            long missing = (long)megabytes * Megabyte;
            for (int read; missing > 0 && (read = await client.GetStream().ReadAsync(piece)) > 0;)
            {
                missing -= read;
                passed?.Invoke(read);
            }

            return missing == 0;
        }
        catch (Exception error) when (error is SocketException or IOException)
        {
            return false;
        }
    }

    public void Dispose() => _listener.Dispose();

    private async Task ServeAsync()
    {
        while (true)
        {
            TcpClient visitor;
            try
            {
                visitor = await _listener.AcceptTcpClientAsync();
            }
            catch (Exception error) when (error is SocketException or ObjectDisposedException)
            {
                // The test has ended.
                return;
            }

            _ = SendAsync(visitor);
        }
    }

    private async Task SendAsync(TcpClient visitor)
    {
        using (visitor)
        {
            try
            {
                byte[] wish = new byte[RequestBytes];
                await visitor.GetStream().ReadExactlyAsync(wish);
                byte[] piece = new byte[Piece];
                for (long left = (long)BinaryPrimitives.ReadInt32BigEndian(wish) * Megabyte; left > 0; left -= Piece)
                {
                    Interlocked.Add(ref _sent, Piece);
                    await visitor.GetStream().WriteAsync(piece);
                    if (_pause > TimeSpan.Zero && left % Megabyte == 0)
                    {
                        await Task.Delay(_pause);
                    }
                }
            }
            catch (IOException)
            {
                // The visitor has gone.
            }
        }
    }
}
