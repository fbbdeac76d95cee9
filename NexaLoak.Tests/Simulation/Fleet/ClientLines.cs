using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Subscriptions.Quality;
using NexaLoak.Tests.Orchestrator.Subscriptions.Quality;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>Three clients of one network, who load a page from a working server before each reading of its TCP counters.</summary>
internal sealed class ClientLines(World world, Server server) : ITcpStatistics
{
    private readonly Random _random = new(server.Number);

    /// <summary>In kB/s, if the server is throttled.</summary>
    public double? Throttle { get; set; }

    public IReadOnlyList<TcpStatistics> Read(int port) =>
        world.Scenario.HasFarServers && server.Works
            ? [.. Enumerable.Range(3 * server.Number, 3).SelectMany(client => LineOf(client).Download(300_000, _random))]
            : [];

    private ClientLine LineOf(int client)
    {
        ClientLine line = RatedFleet.Client(client);
        return line with { RttMs = line.RttMs + (server.Number % 3 == 0 ? 180 : 0), Rate = Throttle ?? line.Rate };
    }
}
