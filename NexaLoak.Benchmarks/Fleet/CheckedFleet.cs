using System.Diagnostics;
using System.Net;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Demo;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Benchmarks.Fleet;

/// <summary>Real voters on loopback, each with a V2Ray that serves VLESS over TLS and redirects all traffic to a local target.</summary>
internal sealed class CheckedFleet : IAsyncDisposable
{
    public const int Servers = 3;

    private const string Domain = "vpn.example.com";

    private readonly ScratchFolder _scratch = new();
    private readonly List<MeasuredNode> _nodes = [];
    private readonly int _targetPort = FreePorts.Find([IPAddress.Loopback], count: 1)[0];
    private readonly CloudflareEmulator _dns;
    private readonly WebApplication _target;
    private int _requests;

    private CheckedFleet(CloudflareEmulator dns)
    {
        _dns = dns;
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, _targetPort));
        _target = builder.Build();
        _target.Run(_ =>
        {
            Interlocked.Increment(ref _requests);
            return Task.CompletedTask;
        });
    }

    /// <summary>How many checks have reached the target.</summary>
    public int Requests => Volatile.Read(ref _requests);

    /// <summary>The IDs of the DNS records. A server that leaves and returns gets a new one.</summary>
    public string[] Published => [.. _dns.Records.Select(record => record.Id)];

    public IEnumerable<int> Pids => _nodes.Select(node => node.Pid);

    /// <summary>Starts the fleet, and waits until all servers are in DNS.</summary>
    public static async Task<CheckedFleet> StartAsync(bool hasTargets, string? program)
    {
        var fleet = new CheckedFleet(await CloudflareEmulator.StartAsync(new() { ZoneName = "example.com" }, CancellationToken.None));
        try
        {
            await fleet.ServeAsync(hasTargets, program);
            return fleet;
        }
        catch (Exception)
        {
            await fleet.DisposeAsync();
            throw;
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _nodes.ForEach(node => node.Dispose());
        await _target.DisposeAsync();
        await _dns.DisposeAsync();
        await _scratch.DisposeAsync();
    }

    private async Task ServeAsync(bool hasTargets, string? program)
    {
        await _target.StartAsync();
        FleetPlan plan = LoopbackPlan.Create("figures", Servers, Domain, _dns) with { VpnRun = "child" };
        string folder = Path.Combine(_scratch.Path, "fleet");
        FleetFolder.Write(folder, plan);
        foreach (PlannedNode node in plan.Nodes)
        {
            string file = Path.Combine(folder, node.Name, FleetFolder.ConfigurationFile);
            JsonNode root = JsonNode.Parse(await File.ReadAllTextAsync(file))!;
            root["runtimeDirectory"] = "run";

            // Documentation addresses, which the redirect replaces.
            root["detection"]!["checkTargets"] = hasTargets ? new JsonArray("http://203.0.113.80/", "http://203.0.113.81/") : [];
            await File.WriteAllTextAsync(file, root.ToJsonString());
            _nodes.Add(new MeasuredNode(Path.Combine(folder, node.Name), new IPEndPoint(node.Address, plan.ApiPort), program));
        }

        await Task.WhenAll(_nodes.Select(node => node.StartAsync("readyz")));
        using var voter = new OperatorClient(Path.Combine(folder, plan.Nodes[0].Name, "data"));
        string certificate = Path.Combine(_scratch.Path, "site.pem");
        TlsTemplate.WriteCertificate(certificate, Domain);
        await voter.PostAsync("vpn?author=figures", TlsTemplate.Document(certificate, _targetPort), CancellationToken.None);
        for (long begun = Stopwatch.GetTimestamp(); Published.Length < Servers; await Task.Delay(200))
        {
            if (Stopwatch.GetElapsedTime(begun) > TimeSpan.FromMinutes(5))
            {
                throw new InvalidOperationException("Not all servers have come into DNS.");
            }
        }
    }
}
