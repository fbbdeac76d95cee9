using System.Net;
using System.Net.Sockets;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;

namespace NexaLoak.Tests.Orchestrator;

/// <summary>Plans of clusters of one node, which need nobody else to work.</summary>
internal static class Alone
{
    private const int FirstPort = 10_000, Ports = 32_768 - FirstPort;

    // One after the other: a port that was given looks free until its node has started.
    private static int _given = Random.Shared.Next(Ports);

    public static FleetPlan Of(FleetPlan plan) => plan with { Nodes = [plan.Nodes[0]], RaftPort = FreePort(), FleetPort = FreePort(), ApiPort = FreePort() };

    public static Task<CloudflareEmulator> StartCloudAsync() => CloudflareEmulator.StartAsync(new() { ZoneName = "example.com" }, default);

    /// <summary>The plan of one node, with an emulated Cloudflare to talk to.</summary>
    public static FleetPlan Reaching(CloudflareEmulator cloud, FleetPlan plan)
        => Of(plan) with { Token = cloud.Token, DnsApi = cloud.ApiBaseAddress };

    /// <summary>True when the node answers, has registered, and knows a leader.</summary>
    public static async Task<bool> IsServingAsync(Uri api)
    {
        using var client = new StatusClient(StatusClient.DefaultTimeout);
        try
        {
            NodeStatus status = await client.GetAsync(api, CancellationToken.None);
            return status is { Leader: not null, Nodes.Count: > 0 };
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>A port that no connection gets by chance before the node takes it: the system gives those from 32768 on.</summary>
    public static int FreePort()
    {
        while (true)
        {
            using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            try
            {
                socket.Bind(new IPEndPoint(IPAddress.Loopback, FirstPort + (Interlocked.Increment(ref _given) % Ports)));
                return ((IPEndPoint)socket.LocalEndPoint!).Port;
            }
            catch (SocketException)
            {
                // Somebody has it.
            }
        }
    }
}
