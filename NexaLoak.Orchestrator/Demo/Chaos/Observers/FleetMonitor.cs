using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using NexaLoak.Orchestrator.Demo.Chaos.History;
using NexaLoak.Orchestrator.Demo.Chaos.World;
using NexaLoak.Orchestrator.Demo.Networks;
using NexaLoak.Orchestrator.Demo.Observation;
using NexaLoak.Orchestrator.Demo.Processes;

namespace NexaLoak.Orchestrator.Demo.Chaos.Observers;

/// <summary>Records which endpoints load pages, what DNS answers, what the nodes show as healthy, and the judge's own stalls.</summary>
/// <param name="fleet">The fleet.</param>
/// <param name="user">The user of the probes.</param>
internal sealed class FleetMonitor(ChaosFleet fleet, DemoUser user)
{
    private const double StallTick = 0.1;
    private const double MinStall = 0.25;

    private readonly AddressResolver _resolver = new(fleet.Network.Cloud.DnsEndPoint, TimeSpan.FromSeconds(2));
    private readonly ConcurrentDictionary<IPEndPoint, bool> _listed = new();
    private readonly ConcurrentDictionary<IPEndPoint, string> _relayed = new();
    private volatile IReadOnlyList<string> _published = [];

    /// <summary>The last DNS answer, each address with the VPN port.</summary>
    public IReadOnlyList<string> Published => _published;

    /// <summary>Whether a server's row claims that users can use it. The row of a suspected ban shows that they may not.</summary>
    public static bool IsShownAsHealthy(JsonElement server) =>
        server.GetProperty("state").ValueEquals("healthy")
        && (
            // The builds that --from runs may lack the field.
            server.TryGetProperty("blockedFrom", out JsonElement networks)
                ? networks.GetArrayLength() == 0
                : !server.Text("reason").StartsWith("unreachable from ", StringComparison.Ordinal)
        );

    /// <summary>Adds the entries of a subscription to the probed endpoints. Some lead through relays.</summary>
    public void Learn(PhoneApp phone)
    {
        foreach ((_, IPEndPoint endpoint) in phone.Entries)
        {
            _listed[endpoint] = true;
        }
    }

    /// <summary>Whether a subscription has an entry for each server.</summary>
    public async Task<bool> ListsAllServersAsync(PhoneApp phone, CancellationToken cancellationToken)
    {
        await FindRelaysAsync(cancellationToken);
        Dictionary<IPEndPoint, string> servers = ServersByEndpoint();
        return fleet.Servers.All(server => phone.Entries.Any(entry => servers.GetValueOrDefault(entry.Place) == server.Name));
    }

    /// <summary>Observes until it is cancelled.</summary>
    public Task RunAsync(CancellationToken cancellationToken)
    {
        double due = fleet.Now;
        return Task.WhenAll(
            Repeat.AtRateAsync(ChaosHistory.ProbeSeconds, () => ProbeAllAsync(cancellationToken), cancellationToken),
            Repeat.AtRateAsync(
                5,
                () => Task.WhenAll(fleet.Servers.Select(one => ReadStatusAsync(one, cancellationToken))),
                cancellationToken
            ),
            Repeat.EveryAsync(5, () => FindRelaysAsync(cancellationToken), cancellationToken),
            Repeat.EveryAsync(1, () => ResolveAsync(cancellationToken), cancellationToken),
            Repeat.EveryAsync(StallTick, MeasureStall, cancellationToken)
        );

        Task MeasureStall()
        {
            double now = fleet.Now;
            if (now - due >= MinStall)
            {
                fleet.History.Stalls.Enqueue(new Period(due, now));
            }

            due = now + StallTick;
            return Task.CompletedTask;
        }
    }

    private Dictionary<IPEndPoint, string> ServersByEndpoint()
    {
        Dictionary<IPEndPoint, string> endpoints = new(_relayed.Where(relay => _listed.ContainsKey(relay.Key)));
        foreach (ChaosServer server in fleet.AllServers)
        {
            foreach (IPAddress address in server.Addresses)
            {
                endpoints[new IPEndPoint(address, ChaosServer.VpnPort)] = server.Name;
            }
        }

        return endpoints;
    }

    private Task ProbeAllAsync(CancellationToken cancellationToken)
    {
        HashSet<string> existing = [.. fleet.Servers.Select(server => server.Name)];
        List<Task> probes = [];
        foreach ((IPEndPoint endpoint, string server) in ServersByEndpoint())
        {
            if (existing.Contains(server) || _published.Contains(endpoint.ToString()))
            {
                probes.AddRange(fleet.UserNetworks.Select(network => ProbeAsync(network, server, endpoint, cancellationToken)));
            }
        }

        return Task.WhenAll(probes);
    }

    private async Task ProbeAsync(Machine network, string server, IPEndPoint endpoint, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        double began = fleet.Now;

        // Not cancelled, because the fleet counts the bytes of every probe. It ends within 2 s.
        var phone = new PhoneApp(network, user) { PageBytes = ChaosHistory.PageBytes };
        bool isLoaded = await phone.LoadAsync(endpoint, CancellationToken.None);
        fleet.History.Probes.Enqueue(
            new PageProbe(began, network.Name, server, $"{endpoint}", isLoaded) { HasHung = phone.HasMetHang, Seconds = fleet.Now - began }
        );
    }

    private async Task FindRelaysAsync(CancellationToken cancellationToken)
    {
        var phone = new PhoneApp(fleet.UserNetworks[0], user);
        foreach (ChaosServer voter in fleet.Voters)
        {
            if (await phone.ReadAsync(new IPEndPoint(voter.PublicAddress, ChaosServer.VpnPort), cancellationToken))
            {
                Learn(phone);
                await ReadRelaysAsync(voter, cancellationToken);
            }
        }
    }

    // A subscription does not say to which server an entry leads.
    private async Task ReadRelaysAsync(ChaosServer voter, CancellationToken cancellationToken)
    {
        if (await voter.GetAsync("relays", cancellationToken) is not { IsOk: true } relays)
        {
            return;
        }

        foreach (JsonElement relay in relays.Body.GetProperty("items").EnumerateArray())
        {
            foreach (JsonElement ports in relay.GetProperty("ports").EnumerateArray())
            {
                _relayed[IPEndPoint.Parse($"{relay.Text("address")}:{ports.GetProperty("publicPort")}")] = relay.Text("server");
            }
        }
    }

    private async Task ResolveAsync(CancellationToken cancellationToken)
    {
        try
        {
            IReadOnlyList<IPAddress> addresses = await _resolver.QueryAsync($"vpn.{fleet.Network.Cloud.ZoneName}", cancellationToken);
            _published = [.. addresses.Select(address => $"{address}:{ChaosServer.VpnPort}")];
            fleet.History.Dns.Enqueue(new DnsSample(fleet.Now, _published));
        }
        catch (IOException error)
        {
            // The name server runs in this process, so only a stall of the judge causes this.
            fleet.Log(error.Message);
        }
    }

    private async Task ReadStatusAsync(ChaosServer server, CancellationToken cancellationToken)
    {
        ApiAnswer status = await server.GetAsync("status", cancellationToken);
        if (!status.IsOk || await server.GetAsync("servers", cancellationToken) is not { IsOk: true } servers)
        {
            return;
        }

        // A node that is not ready reports that its list of servers is not current.
        JsonElement node = status.Body.GetProperty("node");
        bool isCurrent = node.GetProperty("ready").GetBoolean() && !servers.IsStale;
        List<string> healthy = [];
        foreach (JsonElement one in servers.Body.GetProperty("items").EnumerateArray())
        {
            if (isCurrent && IsShownAsHealthy(one))
            {
                healthy.Add(one.GetProperty("name").GetString()!);
            }
        }

        // The health that an exit node shows is only its own.
        bool isExit = node.GetProperty("role").ValueEquals("exit");
        bool isFleetHealthy = !isExit && status.Text("health") == "healthy";
        fleet.History.Claims.Enqueue(new HealthClaim(fleet.Now, server.Name, isFleetHealthy, healthy));
        if (status.Text("leader") == server.Name)
        {
            fleet.Log(
                $"{server.Name} leads; healthy: {string.Join(' ', healthy)}; DNS: {string.Join(' ', _published)}; {status.Text("summary")}"
            );
        }
    }
}
