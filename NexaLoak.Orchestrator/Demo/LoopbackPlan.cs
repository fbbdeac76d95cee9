using System.Globalization;
using System.Net;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Demo;

/// <summary>Plans a fleet that lives on this machine: nodes n1, n2, … on 127.0.1.1, 127.0.1.2, …, with an emulated Cloudflare.</summary>
internal static class LoopbackPlan
{
    /// <summary>The most servers that the fleet is founded with. Others join it.</summary>
    public const int MostFounders = 9;

    private const int UsualFounders = 5;

    // Scenarios let some join.
    private const int Newcomers = 10;

    // As an operator spreads his servers.
    private static readonly string[] Countries = ["de", "nl", "fi"];

    /// <summary>The address of a server by its number, from 1.</summary>
    public static IPAddress AddressOf(int number) => new([127, 0, 1, (byte)number]);

    /// <summary>Makes the plan, on ports that are free now. A fleet of more than <see cref="MostFounders"/> servers is founded with a few of them.</summary>
    /// <exception cref="OperatorException">The addresses can't be bound.</exception>
    public static FleetPlan Create(string cluster, int nodes, string domain, CloudflareEmulator emulator)
    {
        IPAddress[] addresses = [.. Enumerable.Range(1, nodes <= MostFounders ? nodes : UsualFounders).Select(AddressOf)];
        IReadOnlyList<int> ports = FreePorts.Find([.. Enumerable.Range(1, nodes + Newcomers).Select(AddressOf)], count: 4);
        return new FleetPlan
        {
            Cluster = cluster,
            Nodes = [.. addresses.Select((address, i) => new PlannedNode(string.Create(CultureInfo.InvariantCulture, $"n{i + 1}"), address) { Country = Countries[i % Countries.Length] })],
            Zone = emulator.ZoneName,
            Domain = domain,
            Token = emulator.Token,
            DnsApi = emulator.ApiBaseAddress,
            RaftPort = ports[0],
            ApiPort = ports[1],
            ApiAddress = null,
            VpnPort = ports[2],
            FleetPort = ports[3],
        };
    }
}
