using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Reach;
using NexaLoak.Orchestrator.Providers.Reach.Globalping;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Bans;

/// <summary>Globalping's failures, refusals and quotas.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Parallelizable(ParallelScope.All)]
public sealed class GlobalpingTests : IDisposable
{
    private static readonly ReachTarget[] Servers =
    [
        .. Enumerable.Range(1, 3).Select(i => new ReachTarget($"n{i}", $"203.0.113.{i}", 443) { Domain = "vpn.example.com", Page = "abc" }),
    ];

    private readonly FakeGlobalping _api = new();

    public void Dispose() => _api.Dispose();

    [TestCase("read ECONNRESET", "target", nameof(ReachClass.Dark), "reset")]
    [TestCase("read ECONNRESET", null, nameof(ReachClass.Dark), "reset")]
    [TestCase("Client network socket disconnected before secure TLS connection was established", null, nameof(ReachClass.Dark), "reset")]
    [TestCase("connect ECONNREFUSED 203.0.113.2:443", "target", nameof(ReachClass.Dark), "refused")]
    [TestCase("Request timed out while establishing the TCP connection.", "target", nameof(ReachClass.Dark), "no connection")]
    [TestCase("Request timed out during the TLS handshake.", "target", nameof(ReachClass.Dark), "TLS handshake")]
    [TestCase("SSL routines: wrong version number", "target", nameof(ReachClass.Dark), "wrong version")]
    [TestCase("Request timed out while waiting for the first response byte.", "target", nameof(ReachClass.Frozen), "stalled")]
    [TestCase("Request timed out while downloading the response.", "target", nameof(ReachClass.Frozen), "stalled")]
    [TestCase("Request timeout.", "internal", nameof(ReachClass.Unknown), "the probe failed")]
    [TestCase("read ECONNRESET", "resolver", nameof(ReachClass.Unknown), "the probe failed")]
    [TestCase("Private IP ranges are not allowed.", "target", nameof(ReachClass.Unknown), "Private IP")]
    [TestCase("read ENOBUFS", null, nameof(ReachClass.Unknown), "ENOBUFS")]
    public async Task A_failed_download_is_classified_by_its_source_and_phase(string output, string? source, string kind, string evidence)
    {
        string failure = new JsonObject
        {
            ["status"] = "failed",
            ["rawOutput"] = output,
            ["failureSource"] = source,
        }.ToJsonString();
        _api.Result = measurement => measurement == "http 203.0.113.2" ? failure : FakeGlobalping.WholePage;

        ReachResult result = await LookAsync(_api.CreateSource());

        ReachSight sight = result.Rounds.Single().Sights[1];
        Assert.That(sight.Reach.ToString(), Is.EqualTo(kind));
        Assert.That(sight.Evidence, Does.Contain(evidence));
        Assert.That(result.Warning, sight.Reach == ReachClass.Unknown ? Does.StartWith("No result for n2 from AS64501") : Is.Empty);
        Assert.That(_api.Measurements, Has.Count.EqualTo(3), "no ping is needed");
    }

    [TestCase("""{ "status": "finished", "stats": { "rcv": 0 } }""", nameof(ReachClass.Dark))]
    [TestCase("""{ "status": "finished", "stats": { "rcv": 2 } }""", nameof(ReachClass.Frozen))]
    [TestCase("""{ "status": "offline" }""", nameof(ReachClass.Frozen))]
    public async Task A_TCP_ping_tells_a_silent_drop_from_a_stall(string ping, string kind)
    {
        _api.Result = measurement =>
            measurement switch
            {
                "http 203.0.113.2" => """{ "status": "failed", "rawOutput": "Request timeout." }""",
                "ping 203.0.113.2" => ping,
                _ => FakeGlobalping.WholePage,
            };

        ReachResult result = await LookAsync(_api.CreateSource());

        Assert.That(result.Rounds.Single().Sights.Select(sight => sight.Reach.ToString()), Is.EqualTo(["Ok", kind, "Ok"]));
        Assert.That(_api.Measurements, Has.Count.EqualTo(4));
    }

    [TestCase(401, "Token s3cret is invalid.", "status 401: Token [token] is invalid. Check 'token'")]
    [TestCase(422, "No suitable probes found.", "No suitable probes found. It may have no probes in these countries")]
    [TestCase(429, "API rate limit exceeded.", "Raise 'everyMinutes'")]
    public async Task A_refusal_has_cause_and_remedy(int status, string message, string expected)
    {
        _api.Refusal = _ => (status, message);
        Assert.That((await LookAsync(_api.CreateSource("s3cret"))).Error, Does.Contain(expected));
    }

    [Test]
    public async Task A_rejected_target_does_not_stop_the_others()
    {
        _api.Refusal = measurement => measurement == "http 203.0.113.1" ? (400, "Parameter validation failed.") : null;

        ReachResult result = await LookAsync(_api.CreateSource());

        Assert.That(result.Error, Does.StartWith("n1 was not tested."));
        Assert.That(result.Rounds.Single().Sights.Select(sight => sight.Node), Is.EqualTo(["n2", "n3"]));
    }

    [Test]
    public async Task After_the_quota_resets_the_untested_servers_come_first()
    {
        GlobalpingSource source = _api.CreateSource();
        _api.Headers["X-RateLimit-Reset"] = "3000";
        _api.Refusal = _ => _api.Measurements.Count == 2 ? (429, "API rate limit exceeded.") : null;
        Assert.That((await LookAsync(source)).Rounds.Single().Sights, Has.Count.EqualTo(2));

        _api.Refusal = _ => null;
        _api.Time.Advance(TimeSpan.FromSeconds(2_999));
        Assert.That(await source.LookAsync(Servers, default), Is.Null);
        _api.Time.Advance(TimeSpan.FromSeconds(1));

        Assert.That((await LookAsync(source)).Rounds.Single().Sights.Select(sight => sight.Node), Is.EqualTo(["n3", "n1", "n2"]));
    }

    [Test]
    public async Task An_interrupted_round_is_not_mistaken_for_an_Internet_shutdown()
    {
        _api.Result = _ => """{ "status": "failed", "rawOutput": "read ECONNRESET" }""";
        _api.Refusal = _ => _api.Measurements.Count == 1 ? (429, "API rate limit exceeded.") : null;
        Assert.That((await LookAsync(_api.CreateSource())).Rounds, Is.Empty);
    }

    [TestCase(2, "")]
    [TestCase(3, "Globalping returned status 502. Check the service's status.")]
    public async Task A_failed_poll_is_retried_twice(int failures, string error)
    {
        _api.FailingPolls = failures;
        Assert.That((await LookAsync(_api.CreateSource())).Error, Is.EqualTo(error));
    }

    [Test]
    public async Task Spent_credits_and_countries_without_probes_are_warnings()
    {
        _api.Headers["X-Credits-Consumed"] = "3";
        _api.Headers["X-Credits-Remaining"] = "91";

        ReachResult result = await LookAsync(_api.CreateSource("token", "TM"));

        Assert.That(result.Error, Is.Empty);
        Assert.That(result.Warning, Does.Contain("networks in TM.").And.Contain("cost 9 credits, and 91 remain"));
    }

    [TestCase("", 250)]
    [TestCase("token", 500)]
    public void The_quota_counts_servers_countries_probes_and_rounds(string token, int free) =>
        Assert.That(_api.CreateSource(token, "RU").QuotaFor(11, TimeSpan.FromMinutes(15)), Is.EqualTo(new ReachQuota(264, free)));

    private static async Task<ReachResult> LookAsync(GlobalpingSource source) => (await source.LookAsync(Servers, default))!;
}
