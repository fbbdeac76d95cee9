using System.Text.Json.Nodes;
using Google.Protobuf;
using NexaLoak.Orchestrator.Compatibility.P2prc;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Relays;

/// <summary>Programs and people that know P2PRC's reverse proxies find here what they know.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class RelayListTests
{
    // As its makers describe the files, with values in the place of their names.
    private const string Servers = """{ "reverse_proxy_servers": [ { "Server_name": "n1", "Address": "10.0.0.1", "Latency": 12 } ] }""";
    private const string Mappings = """
        { "reverse_proxy_mappings": [
          { "Server_name": "n2", "Address": "10.0.0.1", "Type": "TCP", "blind_port": 20000 },
          { "Server_name": "n2", "Address": "10.0.0.1", "Type": "UDP", "blind_port": 20000 } ] }
        """;
    private const string Addresses = """
        { "ip_address": [
          { "ipv4": "10.0.0.1", "ipv6": "", "latency": 12, "download": 80.5, "upload": 0, "serverport": "443" },
          { "ipv4": "10.0.0.1", "ipv6": "", "latency": 0, "download": 0, "upload": 0, "serverport": "20000" } ] }
        """;

    private static readonly Dictionary<string, uint> Latencies = new() { ["n1"] = 12 };

    [Test]
    public void The_lists_have_its_keys_in_its_spelling()
    {
        FleetData fleet = Fleet();

        Assert.That(JsonNode.DeepEquals(RelayLists.Servers(fleet, Latencies), JsonNode.Parse(Servers)), Is.True, RelayLists.Servers(fleet, Latencies).ToJsonString());
        Assert.That(JsonNode.DeepEquals(RelayLists.Mappings(fleet), JsonNode.Parse(Mappings)), Is.True, RelayLists.Mappings(fleet).ToJsonString());
        Assert.That(JsonNode.DeepEquals(RelayLists.Addresses(fleet, Latencies), JsonNode.Parse(Addresses)), Is.True, RelayLists.Addresses(fleet, Latencies).ToJsonString());
    }

    [TestCase("-s --reverse-proxy", "relay serve")]
    [TestCase("-s --connect-reverse-proxy 203.0.113.7", "relay connect 203.0.113.7")]
    [TestCase("--view-rps", "relay servers")]
    [TestCase("--view-reverse-proxy-servers", "relay servers")]
    [TestCase("--view-rpm", "relay mappings")]
    [TestCase("--view-reverse-proxy-mapping", "relay mappings")]
    [TestCase("status --json", "status --json")]
    [TestCase("-s", "-s")]
    [TestCase("", "")]
    public void Its_commands_do_the_same(string typed, string meant) =>
        Assert.That(string.Join(' ', OtherWords.Translate(typed.Split(' ', StringSplitOptions.RemoveEmptyEntries))), Is.EqualTo(meant));

    private static FleetData Fleet()
    {
        var log = new FakeLog();
        log.Send(FleetBuilder.Agree());
        log.AddHealthyNodes(2);
        log.Send(new Command { SetVoters = new SetVoters { RaftIds = { 1 } } });
        log.Send(new Command { OfferRelaying = new OfferRelaying { Name = "n1" } });
        log.Send(new Command { NoteSpeed = new NoteSpeed { Node = "n1", DownKilobits = 80_500 } });
        log.Send(new Command { SeekRelays = new SeekRelays() }, 2);
        log.Send(new Command { OpenRelay = new OpenRelay { Entry = "n1", Exit = "n2", Secret = ByteString.CopyFrom(new byte[32]) } });
        log.Send(new Command { ReportRelay = new ReportRelay { Number = 1, State = RelayState.Open } });
        return log.State.View.Fleet;
    }
}
