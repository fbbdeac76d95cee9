using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Reach;
using NexaLoak.Orchestrator.Providers.Reach.CheckHost;
using NexaLoak.Orchestrator.Providers.Reach.Globalping;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Bans;

/// <summary>Services that many people share, by the shapes of their answers.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class SharedServiceTests
{
    private static readonly ReachTarget[] Servers =
    [
        new("n1", "203.0.113.1", 443) { Domain = "vpn.example.com", Page = "abc" }, new("n2", "203.0.113.2", 443) { Domain = "vpn.example.com", Page = "abc" },
    ];

    [Test]
    public async Task Globalping_tries_all_servers_from_the_same_places_and_tells_networks_apart()
    {
        var asked = new List<JsonNode>();
        using var service = new FakeService((request, body) =>
        {
            if (request.StartsWith("POST", StringComparison.Ordinal))
            {
                asked.Add(JsonNode.Parse(body)!);
                return (202, $$"""{ "id": "m{{asked.Count}}", "probesCount": 2 }""");
            }

            string whole = $$"""{ "status": "finished", "statusCode": 200, "rawBody": "{{new string('.', 8_000)}}" }""";
            const string Stuck = """{ "status": "failed", "rawOutput": "Request timeout." }""";
            return (200, $$"""
                { "id": "x", "status": "finished", "results": [
                  { "probe": { "country": "IR", "asn": 64501, "network": "One" }, "result": {{(request.EndsWith("m1", StringComparison.Ordinal) ? whole : Stuck)}} },
                  { "probe": { "country": "IR", "asn": 64502, "network": "Two" }, "result": {{whole}} } ] }
                """);
        });
        using var http = new HttpClient();
        var source = new GlobalpingSource("gp", new GlobalpingOptions(service.Address, ["IR"], 3, TimeSpan.FromMinutes(15), ""), http, TimeProvider.System);

        IReadOnlyList<ReachRound> rounds = (await source.LookAsync(Servers, CancellationToken.None))!.Rounds;

        Assert.That(rounds.Select(round => (round.Observer, round.Network, round.Country)), Is.EqualTo([("gp/AS64501", "AS64501", "IR"), ("gp/AS64502", "AS64502", "IR")]));
        Assert.That(rounds[0].Sights.Select(sight => sight.Reach), Is.EqualTo([ReachClass.Ok, ReachClass.Frozen]));
        Assert.That((string)asked[1]["locations"]!, Is.EqualTo("m1"));
        Assert.That(asked[0]["measurementOptions"]!["request"]!.ToJsonString(), Is.EqualTo("""{"method":"GET","host":"vpn.example.com","path":"/abc"}"""));
    }

    [TestCase(429, """{ "error": { "type": "rate_limit_exceeded" } }""")]
    [TestCase(422, """{ "error": { "type": "no_probes_found" } }""")]
    [TestCase(200, "<html>Just a moment...</html>")]
    [TestCase(202, "{}")]
    [TestCase(503, "")]
    public async Task A_service_that_does_not_answer_as_it_should_accuses_nobody(int status, string body)
    {
        using var service = new FakeService((_, _) => (status, body));
        using var http = new HttpClient();
        IReachSource[] sources =
        [
            new GlobalpingSource("gp", new GlobalpingOptions(service.Address, ["IR"], 3, TimeSpan.FromMinutes(15), "token"), http, TimeProvider.System),
            new CheckHostSource("ch", service.Address, ["ir1.node.check-host.net"], TimeSpan.FromMinutes(15), http, TimeProvider.System),
        ];
        foreach (IReachSource source in sources)
        {
            ReachResult result = (await source.LookAsync(Servers, CancellationToken.None))!;
            Assert.That(result.Rounds.SelectMany(round => round.Sights).Where(sight => sight.Reach != ReachClass.Unknown), Is.Empty);
            Assert.That(result.Error, Does.Contain(status < 400 ? "is malformed" : $"status {status}"));
        }
    }

    [Test]
    public async Task Check_host_tells_whether_a_port_opens_and_silence_says_nothing()
    {
        int begun = 0;
        using var service = new FakeService((request, _) => request.StartsWith("GET /check-tcp?host=203.0.113.", StringComparison.Ordinal)
            ? (200, $$"""
                { "ok": 1, "request_id": "r{{++begun}}", "nodes": {
                  "ir1.node.check-host.net": ["ir", "Iran", "Tehran", "192.0.2.1", "AS64501"], "ir2.node.check-host.net": ["ir", "Iran", "Tabriz", "192.0.2.2", "AS64502"] } }
                """)
            : (200, request.EndsWith("r1", StringComparison.Ordinal)
                ? """{ "ir1.node.check-host.net": [{ "time": 0.05, "address": "203.0.113.1" }], "ir2.node.check-host.net": [[null]] }"""
                : """{ "ir1.node.check-host.net": [{ "error": "Connection timed out" }], "ir2.node.check-host.net": [[null]] }"""));
        using var http = new HttpClient();
        var source = new CheckHostSource("ch", service.Address, ["ir1.node.check-host.net", "ir2.node.check-host.net"], TimeSpan.FromMinutes(15), http, TimeProvider.System);

        IReadOnlyList<ReachRound> rounds = (await source.LookAsync(Servers, CancellationToken.None))!.Rounds;

        Assert.That(rounds.Select(round => (round.Observer, round.Network, round.Country)), Is.EqualTo([("ch/ir1", "AS64501", "IR"), ("ch/ir2", "AS64502", "IR")]));
        Assert.That(rounds[0].Sights.Select(sight => (sight.Reach, sight.Evidence)), Is.EqualTo([(ReachClass.Ok, ""), (ReachClass.Dark, "Connection timed out")]));
        Assert.That(rounds[1].Sights.Select(sight => sight.Reach), Has.All.EqualTo(ReachClass.Unknown));
    }
}
