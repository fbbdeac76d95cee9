using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Health.Checks;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.Subscriptions.Matrix;
using NexaLoak.Tests.Orchestrator.Vpn;
using NexaLoak.Tests.Orchestrator.Vpn.Paths;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Health;

/// <summary>The end-to-end check of client paths.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class PathCheckTests
{
    [Test]
    [Slow]
    public async Task The_check_passes_the_proxy_and_names_its_port([Values] bool isBehindNat)
    {
        await using var engine = new CheckedEngine(Installed.Require(isXray: true));
        JsonObject inbound = CheckedEngine.Inbound("in");
        int own = (int)inbound["port"]!;
        using var proxy = new LoopbackServer(Alone.FreePort(), (client, stop) => LoopbackServer.ForwardAsync(client, own, stop));
        int closed = Alone.FreePort();
        string paths = $"{{ 'port': {proxy.Port} }}, {{ 'port': {closed} }}, {{ 'address': 'cdn.test' }}";
        string config = PathFleet.Config($"'tag': 'in', 'port': {own}, 'nexaloak': {{ 'paths': [{paths}] }}");
        engine.Paths = new PublishedPaths(
            [.. PathFleet.OfferOf(config).Paths.Select(links => links[0].Server!)],
            IPAddress.Loopback,
            isBehindNat
        );
        await engine.StartAsync([inbound]);

        IReadOnlyList<CheckResult> results = await engine.ExpectAsync(
            engine.Target(),
            "in None",
            "in, path 1 None",
            $"in, path 2 {(isBehindNat ? "Unchecked" : "Handshake")}",
            "in, path 3 Unchecked"
        );

        Assert.That(results[2].Detail, Does.Contain($"port {closed}"));
        if (!isBehindNat)
        {
            // A rollout compares these names, and a removal renumbers the later paths.
            IReadOnlyList<EndToEndResult> named = await engine.Check(engine.Target()).RunAsync(CancellationToken.None);
            Assert.That(named.Select(result => result.Inbound), Is.EqualTo(["in", "in, path 1", engine.Paths.Entries[1].Source.ToId()]));
        }
    }

    [Test]
    public void Working_paths_take_turns_and_a_new_failure_checks_all()
    {
        CheckedInbound[] checks =
        [
            .. "iabc".Select(name => new CheckedInbound($"{name}", new(IPAddress.Loopback, 1), []) { IsPath = name != 'i' }),
        ];
        var rotation = new PathRotation();
        string[] failures = ["", "", "", "b", "b", "b"];

        Assert.That(failures.Select(Run).ToArray(), Is.EqualTo(["iabc", "ic", "ia", "ib", "iabc", "iab"]));

        string Run(string failing)
        {
            CheckRound?[] standing = rotation.Next(checks);
            IEnumerable<CheckResult> results = checks.Select(check => new CheckResult(
                check.Name,
                "http://a.test/",
                check.Name == failing ? CheckStage.Handshake : CheckStage.None
            ));
            rotation.Remember(checks, [.. results.Select((result, index) => standing[index] ?? new CheckRound([result]))]);
            return string.Concat(checks.Where((_, index) => standing[index] is null).Select(check => check.Name));
        }
    }
}
