using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;

namespace NexaLoak.Tests.Orchestrator;

/// <summary>Plans of clusters of one node, which need nobody else to work.</summary>
internal static class Alone
{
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

    public static int FreePort() => TestPorts.Next();
}
