using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Orchestrator.Features.Edge;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Benchmarks.Fleet;

/// <summary>
/// What idle connections through the front door cost, and how much passes through it: a real HAProxy between this process and itself. One process may open so many files, so for more connections at the
/// same time run it several times at once. <c>door [--connections N] [--hold SECONDS]</c>
/// </summary>
internal static class DoorFigures
{
    private const int Streams = 4;
    private const int Piece = 1 << 20;
    private static readonly TimeSpan Pumping = TimeSpan.FromSeconds(4);

    public static async Task<int> RunAsync(string[] args)
    {
        int connections = Number(args, "--connections", 7_200), hold = Number(args, "--hold", 0);
        await using var scratch = new ScratchFolder();
        using var launcher = new ChildLauncher();
        using var backend = new TcpListener(IPAddress.Loopback, 0);
        backend.Start(8_192);
        var door = new IPEndPoint(IPAddress.Loopback, FreePorts.Find([IPAddress.Loopback], count: 1)[0]);
        using var keeper = new EdgeSupervisor(new EdgeSettings(door, "/usr/sbin/haproxy", 1_000_000), scratch.Path, launcher, new FleetState(), TimeProvider.System, NullLogger<EdgeSupervisor>.Instance);
        await keeper.StartAsync(CancellationToken.None);
        await UseAsync(keeper, ((IPEndPoint)backend.LocalEndpoint).Port);

        byte[] hello = await HelloAsync();
        int pid = int.Parse((await File.ReadAllTextAsync(Path.Combine(scratch.Path, "haproxy.pid"))).Split(' ')[0], CultureInfo.InvariantCulture);
        long before = Resident(pid);
        var open = new List<(Socket Client, Socket Server)>();
        for (int connection = 0; connection < connections; connection++)
        {
            open.Add(await ConnectAsync(door, backend, hello));
        }

        long after = Resident(pid);
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{connections} idle connections: {(after - before) / 1_048_576.0:0.0} MiB, {(after - before) / (double)connections / 1_000:0.00} kB each; HAProxy alone takes {before / 1_048_576.0:0.0} MiB"));
        await Task.Delay(TimeSpan.FromSeconds(hold));
        long bytes = (await Task.WhenAll(open.Take(Streams).Select(pair => PumpAsync(pair.Client, pair.Server)))).Sum();
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{Streams} streams: {bytes * 8 / Pumping.TotalSeconds / 1e9:0.0} Gbit/s, sender and receiver on the same processors"));
        open.ForEach(pair =>
        {
            pair.Client.Dispose();
            pair.Server.Dispose();
        });
        await keeper.StopAsync(CancellationToken.None);
        return 0;
    }

    private static int Number(string[] args, string name, int usual) =>
        Array.IndexOf(args, name) is >= 0 and var place && place + 1 < args.Length ? int.Parse(args[place + 1], CultureInfo.InvariantCulture) : usual;

    private static async Task UseAsync(EdgeSupervisor proxy, int port)
    {
        while (true)
        {
            try
            {
                await proxy.AskAsync(
                    $"set server all/place1 addr 127.0.0.1 port {port}; set server all/place1 state ready", CancellationToken.None);
                return;
            }
            catch (SocketException)
            {
                await Task.Delay(100);
            }
        }
    }

    // HAProxy looks at the first message of TLS only, and so does this.
    private static async Task<byte[]> HelloAsync()
    {
        using var written = new MemoryStream();
        using var stream = new SslStream(written, leaveInnerStreamOpen: true);
        try
        {
            await stream.AuthenticateAsClientAsync("vpn.example.com");
        }
        catch (IOException)
        {
            // Nobody answers.
        }

        return written.ToArray();
    }

    private static async Task<(Socket Client, Socket Server)> ConnectAsync(IPEndPoint door, TcpListener backend, byte[] hello)
    {
        while (true)
        {
            var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await client.ConnectAsync(door);
            await client.SendAsync(hello);

            // Looks at the server's health come here too, and say nothing.
            byte[] heard = new byte[hello.Length];
            while (true)
            {
                Socket server = await backend.AcceptSocketAsync();
                if (await server.ReceiveAsync(heard) > 0)
                {
                    return (client, server);
                }

                server.Dispose();
            }
        }
    }

    private static async Task<long> PumpAsync(Socket client, Socket server)
    {
        byte[] sent = new byte[Piece], received = new byte[Piece];
        long begun = Stopwatch.GetTimestamp(), bytes = 0;
        using var end = new CancellationTokenSource(Pumping);
        Task sending = Task.Run(async () =>
        {
            while (!end.IsCancellationRequested)
            {
                await server.SendAsync(sent);
            }

            server.Shutdown(SocketShutdown.Send);
        });
        for (int read; (read = await client.ReceiveAsync(received)) > 0;)
        {
            bytes += Stopwatch.GetElapsedTime(begun) < Pumping ? read : 0;
        }

        await sending;
        return bytes;
    }

    private static long Resident(int pid) => long.Parse(File.ReadAllText($"/proc/{pid}/statm").Split(' ')[1], CultureInfo.InvariantCulture) * Environment.SystemPageSize;
}
