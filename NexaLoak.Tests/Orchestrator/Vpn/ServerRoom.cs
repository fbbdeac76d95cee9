using System.Net;
using System.Net.Sockets;
using System.Text;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare.NameServer;
using Raft.Jepsen.Running.Namespaces;
using DnsResponseCode = NexaLoak.Orchestrator.Demo.Emulators.Cloudflare.NameServer.DnsResponseCode;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>
/// A VPN server with a network of its own and an internet of one machine: <see cref="Outside"/>. On the server a service answers "inside" on every address, the
/// machine of the internet answers "outside". A user is a second V2Ray with a SOCKS port.
/// </summary>
internal sealed class ServerRoom : IAsyncDisposable
{
    public const string Server = "203.0.113.1";
    public const string Outside = "203.0.113.9";
    public const int VpnPort = 443, WebPort = 80, ForwardedPort = 8080;

    private const int SocksPort = 1080, DnsPort = 53, InsidePort = 1081, OutsidePort = 1082;

    private readonly PrivateNamespace _server = VirtualWire.OpenNetwork();
    private readonly PrivateNamespace _internet = VirtualWire.OpenNetwork();
    private readonly List<Socket> _sockets = [];
    private readonly List<ProgramRun> _programs = [];
    private readonly string _folder = Directory.CreateTempSubdirectory("nexaloak-vpn-").FullName;
    private int _questions, _datagrams;

    /// <summary>Datagrams that have reached port 53 of the server itself.</summary>
    public int DatagramsInside => Volatile.Read(ref _datagrams);

    public static async Task<ServerRoom> OpenAsync()
    {
        V2Ray.Require();
        var room = new ServerRoom();
        await VirtualWire.LayAsync(room._server, [Server], room._internet, [Outside]);
        await room.AnswerAsync(room._server, "inside");
        await room.AnswerAsync(room._internet, "outside");
        await room.AnswerQuestionsAsync();
        await room.EchoAsync();
        return room;
    }

    /// <summary>Starts the server's V2Ray and the user's.</summary>
    public async Task ServeAsync(string configuration)
    {
        await RunAsync("server", configuration);
        await RunAsync("user", V2Ray.Client(SocksPort, new IPEndPoint(IPAddress.Loopback, VpnPort), (InsidePort, "127.0.0.1"), (OutsidePort, Outside)));
        foreach (int port in (int[])[VpnPort, SocksPort])
        {
            await Eventually.HoldsAsync(() => IsOpenAsync(port), $"V2Ray listens on port {port}");
        }
    }

    /// <summary>What answers a user who asks for an address or name; nothing when the way is closed.</summary>
    public async Task<string> AskAsync(string target, ushort port = WebPort)
    {
        await using NetworkStream stream = await ConnectAsync(SocksPort);
        byte[] host = IPAddress.TryParse(target, out IPAddress? address)
            ? [(byte)(address.AddressFamily is AddressFamily.InterNetwork ? 1 : 4), .. address.GetAddressBytes()]
            : [3, (byte)target.Length, .. Encoding.ASCII.GetBytes(target)];
        await stream.WriteAsync((byte[])[5, 1, 0, 5, 1, 0, .. host, (byte)(port >> 8), (byte)port]);
        const int Greeting = 2, Reply = 10;
        await stream.ReadExactlyAsync(new byte[Greeting + Reply]);
        return await ReadAsync(stream);
    }

    /// <summary>Sends a datagram as a user to port 53 of the server itself, then one to port 53 of the internet's machine, until that comes back.</summary>
    public async Task SendAsync()
    {
        using Socket socket = await _server.DoAsync(() => new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp));
        Task<int> echo = socket.ReceiveAsync(new byte[100]);
        await Eventually.HoldsAsync(
            async () =>
            {
                await socket.SendToAsync("inside"u8.ToArray(), new IPEndPoint(IPAddress.Loopback, InsidePort));
                await socket.SendToAsync("outside"u8.ToArray(), new IPEndPoint(IPAddress.Loopback, OutsidePort));
                return echo.IsCompleted;
            },
            "a datagram comes back");
    }

    /// <summary>What a port of the server says to somebody who speaks no VPN protocol.</summary>
    public async Task<string> VisitAsync(int port)
    {
        await using NetworkStream stream = await ConnectAsync(port);
        await stream.WriteAsync("GET / HTTP/1.1\r\nHost: vpn.example.com\r\n\r\n"u8.ToArray());
        return await ReadAsync(stream);
    }

    public async ValueTask DisposeAsync()
    {
        _programs.ForEach(program => program.Dispose());
        _sockets.ForEach(socket => socket.Dispose());
        await Task.Yield();
        _server.Dispose();
        _internet.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    // The answer is a word, sent at once. A connection that is cut has been answered by nobody, too.
    private static async Task<string> ReadAsync(NetworkStream stream)
    {
        byte[] answer = new byte[100];
        try
        {
            return Encoding.ASCII.GetString(answer, 0, await stream.ReadAsync(answer).AsTask().WaitAsync(Eventually.Limit));
        }
        catch (IOException error) when (error.InnerException is SocketException { SocketErrorCode: SocketError.ConnectionReset })
        {
            return "";
        }
    }

    private async Task RunAsync(string name, string configuration)
    {
        string file = Path.Combine(_folder, $"{name}.json");
        await File.WriteAllTextAsync(file, configuration);
        _programs.Add(await _server.DoAsync(() => ProgramRun.StartCommand(V2Ray.Program, "-config", file)));
    }

    private async Task<NetworkStream> ConnectAsync(int port)
    {
        Socket socket = await _server.DoAsync(() => new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
        try
        {
            await socket.ConnectAsync(IPAddress.Loopback, port);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch (SocketException)
        {
            socket.Dispose();
            throw;
        }
    }

    private async Task<bool> IsOpenAsync(int port)
    {
        try
        {
            await using NetworkStream stream = await ConnectAsync(port);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private async Task AnswerAsync(PrivateNamespace place, string text)
    {
        Socket listener = await place.DoAsync(() => new Socket(AddressFamily.InterNetworkV6, SocketType.Stream, ProtocolType.Tcp) { DualMode = true });
        _sockets.Add(listener);
        listener.Bind(new IPEndPoint(IPAddress.IPv6Any, WebPort));
        listener.Listen();
        _ = UntilClosedAsync(async () =>
        {
            Socket visitor = await listener.AcceptAsync();
            _ = UntilClosedAsync(() => GreetAsync(visitor, text));
        });
    }

    // What a visitor says is read to its end: a socket that is closed before takes the answer back.
    private static async Task GreetAsync(Socket visitor, string text)
    {
        using (visitor)
        {
            await visitor.SendAsync(Encoding.ASCII.GetBytes(text));
            visitor.Shutdown(SocketShutdown.Send);
            byte[] buffer = new byte[100];
            while (await visitor.ReceiveAsync(buffer) > 0)
            {
            }
        }
    }

    private async Task AnswerQuestionsAsync()
    {
        Socket socket = await _server.DoAsync(() => new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp));
        _sockets.Add(socket);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, DnsPort));
        byte[] buffer = new byte[DnsAnswerWriter.MaxLength];
        _ = UntilClosedAsync(async () =>
        {
            SocketReceiveFromResult received = await socket.ReceiveFromAsync(buffer, new IPEndPoint(IPAddress.Any, 0));
            Interlocked.Increment(ref _datagrams);
            if (DnsQueryParser.Parse(buffer.AsMemory(0, received.ReceivedBytes)) is { } query)
            {
                await socket.SendToAsync(DnsAnswerWriter.Write(query, Answer(query), DnsAnswerWriter.MaxLength), received.RemoteEndPoint);
            }
        });
    }

    private async Task EchoAsync()
    {
        Socket socket = await _internet.DoAsync(() => new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp));
        _sockets.Add(socket);
        socket.Bind(new IPEndPoint(IPAddress.Any, DnsPort));
        byte[] buffer = new byte[100];
        _ = UntilClosedAsync(async () =>
        {
            SocketReceiveFromResult received = await socket.ReceiveFromAsync(buffer, new IPEndPoint(IPAddress.Any, 0));
            await socket.SendToAsync(buffer.AsMemory(0, received.ReceivedBytes), received.RemoteEndPoint);
        });
    }

    private DnsAnswer Answer(DnsQuery query)
    {
        string? address = query.Name switch
        {
            "outside.example" => Outside,
            "inside.example" => "127.0.0.1",
            "turning.example" when query.Type is DnsType.A => _questions++ % 2 == 0 ? Outside : "127.0.0.1",
            "turning.example" => Outside,
            _ => null,
        };
        return address is null ? new DnsAnswer { Code = DnsResponseCode.NameError } : new DnsAnswer
        {
            Code = DnsResponseCode.NoError,
            Answers = query.Type is DnsType.A ? [new DnsAnswerRecord(query.Name, DnsType.A, 1, IPAddress.Parse(address).GetAddressBytes())] : [],
        };
    }

    private static async Task UntilClosedAsync(Func<Task> serve)
    {
        try
        {
            while (true)
            {
                await serve();
            }
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // The socket was closed.
        }
    }
}
