using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Bans.Connections;

namespace NexaLoak.Benchmarks.Fleet;

/// <summary><c>connections [COUNT]</c>: what it costs a server to watch its users' connections.</summary>
internal static class WatchedConnections
{
    private const string Clients = "clients";
    private const int UsualCount = 10_000;
    private const int Warmup = 5;
    private const int Looks = 30;
    private const double SecondsBetweenLooks = 10;

    // A client has some 28,000 ports on each address.
    private const int ClientsPerAddress = 5_000;

    public static async Task<int> RunAsync(string[] arguments)
    {
        if (arguments is [Clients, var target, var wanted])
        {
            return await ConnectAsync(int.Parse(target, CultureInfo.InvariantCulture), int.Parse(wanted, CultureInfo.InvariantCulture));
        }

        int count = arguments.Length > 0 ? int.Parse(arguments[0], CultureInfo.InvariantCulture) : UsualCount;
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start(count);
        int port = ((IPEndPoint)server.LocalEndpoint).Port;

        // A process may have too few files for both ends.
        string[] command = ["exec", typeof(WatchedConnections).Assembly.Location, "connections", Clients, $"{port}", $"{count}"];
        using Process clients = Process.Start(new ProcessStartInfo("dotnet", command) { RedirectStandardInput = true })!;
        var ends = new List<Socket>(count);
        try
        {
            while (ends.Count < count)
            {
                ends.Add(await server.AcceptSocketAsync());
            }

            Measure(port, count);
            return 0;
        }
        finally
        {
            clients.StandardInput.Close();
            await clients.WaitForExitAsync();
            ends.ForEach(end => end.Dispose());
        }
    }

    private static async Task<int> ConnectAsync(int port, int count)
    {
        var ends = new List<Socket>(count);
        for (int i = 0; i < count; i++)
        {
            var client = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            client.Bind(new IPEndPoint(new IPAddress([127, (byte)(1 + (i / ClientsPerAddress)), 0, 1]), 0));
            await client.ConnectAsync(IPAddress.Loopback, port);
            ends.Add(client);
        }

        await Console.In.ReadToEndAsync();
        ends.ForEach(end => end.Dispose());
        return 0;
    }

    private static void Measure(int port, int count)
    {
        var census = new ConnectionCensus(NetworkTable.None);
        var looks = new List<double>();
        for (int look = 0; look < Warmup + Looks; look++)
        {
            TimeSpan before = Process.GetCurrentProcess().TotalProcessorTime;
            List<TcpConnection> connections = TcpTable.Read(port);
            census.Add(connections, look * 10_000);
            census.Count();
            double spent = (Process.GetCurrentProcess().TotalProcessorTime - before).TotalSeconds;
            if (connections.Count < count)
            {
                throw new InvalidOperationException($"{connections.Count} of {count} connections were found.");
            }

            if (look >= Warmup)
            {
                looks.Add(spent);
            }
        }

        looks.Sort();
        double share = 100 * looks[looks.Count / 2] / SecondsBetweenLooks;
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{count} connections: {looks[looks.Count / 2] * 1000:0} ms of processor time a look ({looks[0] * 1000:0} to {looks[^1] * 1000:0}), {share:0.00} % of a core at one look in 10 s"));
    }
}
