using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Compatibility.P2prc;
using NexaLoak.Orchestrator.Features.Relays;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Relays;

/// <summary>The lists of relays in the data folder.</summary>
public sealed class RelayFilesTests
{
    [Test]
    public async Task They_follow_the_relays()
    {
        var fleet = new LoopbackFleet(servicePort: 443);
        var sightings = new OwnSightings();
        using var folder = new TempDirectory();
        using var files = new RelayFiles(folder.Path, fleet.State, sightings, TimeProvider.System, NullLogger<RelayFiles>.Instance);
        await files.StartAsync(CancellationToken.None);

        fleet.Send(new Command { OfferRelaying = new OfferRelaying { Name = "n1" } });
        await Eventually.Holds(() => Holds("reverse_proxy_server.json", RelayLists.Servers(fleet.State.View.Fleet, sightings.Responses)), "n1 is listed");

        fleet.Send(new Command { SeekRelays = new SeekRelays() }, 3);
        int port = fleet.Open();
        fleet.Send(new Command { ReportRelay = new ReportRelay { Number = 1, State = RelayState.Open } });
        await Eventually.Holds(() => Holds("reverse_proxy_mapping.json", RelayLists.Mappings(fleet.State.View.Fleet)) && Holds("ip_table.json", RelayLists.Addresses(fleet.State.View.Fleet, sightings.Responses)), "the way to n3 is listed");
        Assert.That(await File.ReadAllTextAsync(Path.Combine(folder.Path, "reverse_proxy_mapping.json")), Does.Contain($"{port}"));
        await files.StopAsync(CancellationToken.None);

        bool Holds(string name, JsonNode content) =>
            Path.Combine(folder.Path, name) is var file && File.Exists(file) && JsonNode.DeepEquals(JsonNode.Parse(File.ReadAllText(file)), JsonNode.Parse(content.ToJsonString()));
    }
}
