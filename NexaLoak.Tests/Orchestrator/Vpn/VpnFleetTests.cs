using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>One document for all servers.</summary>
[Parallelizable]
[Long]
public sealed class VpnFleetTests
{
    [Test]
    public async Task One_document_serves_all_servers_and_one_that_can_not_use_the_next_keeps_it()
    {
        await using VpnFleet fleet = await VpnFleet.StartAsync();
        JsonObject document = V2Ray.Document();

        // Whichever node is asked, and before all have come together.
        await fleet.SetAsync(2, document);
        await fleet.WaitForAllAsync();
        using var client = new StatusClient(Eventually.Limit);
        await Eventually.HoldsAsync(
            async () => (await client.GetAsync(fleet.Files.Api, CancellationToken.None)).Servers
                is [{ DocumentVersion: 1 }, { DocumentVersion: 1 }, { DocumentVersion: 1 }],
            "the fleet knows that all servers use version 1");

        File.WriteAllText(Path.Combine(fleet.Files.Fleet, "n1", "level"), "info");
        document["log"]!["loglevel"] = "${file:level}";
        await fleet.SetAsync(1, document);
        await Eventually.Holds(() =>
            fleet.Nodes[2].Output.Any(line => line.Contains("Failed to apply version 2", StringComparison.Ordinal)), "n3 says why");
        await Eventually.Holds(() => fleet.Nodes[0].Output.Any(line =>
            line.Contains("Applied version 2 of the VPN config", StringComparison.Ordinal)), "n1 goes on");
        await fleet.WaitForAllAsync();
    }
}
