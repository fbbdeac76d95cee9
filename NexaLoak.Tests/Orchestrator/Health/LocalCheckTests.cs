using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Features.Health.Checks;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Health;

/// <summary>The parts of a server's own checks that need no engine.</summary>
public sealed class LocalCheckTests
{
    private const string User = "a3482e88-686a-4a58-8126-99c9df64b7bf";

    [Test]
    public void The_check_user_has_the_flow_of_the_users_and_no_email()
    {
        JsonObject root = Configuration("""{ "clients": [{ "id": "${user}", "flow": "xtls-rprx-vision", "email": "x" }] }""");
        Assert.That(
            root["inbounds"]![0]!["settings"]!["clients"]!.ToJsonString(),
            Is.EqualTo($$"""[{"id":"{{User}}","flow":"xtls-rprx-vision"}]""")
        );
    }

    [Test]
    public void The_check_user_does_not_hide_the_users_key_of_Xray()
    {
        JsonNode settings = Configuration("""{ "users": [{ "id": "own" }] }""")["inbounds"]![0]!["settings"]!;
        Assert.That((settings["clients"], settings["users"]!.AsArray().Count), Is.EqualTo(((JsonNode?)null, 2)));
    }

    [TestCase(false, """{"serverName":"vpn.example.com","alpn":null,"allowInsecure":true}""")]
    [TestCase(true, """{"serverName":"vpn.example.com","alpn":null,"pinnedPeerCertSha256":"AB"}""")]
    public void The_client_accepts_the_certificate_as_its_engine_requires(bool isXray, string expected)
    {
        JsonObject root = Configuration("{}");
        root["inbounds"]![0]!["streamSettings"] = JsonNode.Parse("""{ "security": "tls", "tlsSettings": { "certificates": [] } }""");
        JsonArray outbounds = ClientConfiguration.Outbounds(
            InboundReader.Read(root, User, "vpn.example.com", isXray).Inbounds,
            new Dictionary<string, string> { ["users"] = "AB" },
            isXray
        );
        Assert.That(outbounds[0]!["streamSettings"]!["tlsSettings"]!.ToJsonString(), Is.EqualTo(expected));
    }

    [TestCase("0.0.0.0", 1)]
    [TestCase("203.0.113.1", 0)]
    public void Xray_checks_an_inbound_without_TLS_only_over_loopback(string listen, int count)
    {
        JsonObject root = Configuration("{}");
        root["inbounds"]![0]!["listen"] = listen;
        Assert.That(InboundReader.Read(root, User, "vpn.example.com", isXray: true).Inbounds, Has.Count.EqualTo(count));
    }

    [Test]
    public void A_configuration_from_before_the_checks_is_unchecked() =>
        Assert.That(
            InboundReader.Read(Configuration("{}"), "another user", "vpn.example.com", isXray: false).Unchecked.Single().Detail,
            Is.EqualTo("it has no check user yet")
        );

    [TestCase(false, 0, CheckStage.Certificate, false)]
    [TestCase(true, 0, CheckStage.None, false)]
    [TestCase(true, 2, CheckStage.Certificate, false)]
    [TestCase(true, -2, CheckStage.Certificate, true)]
    public void A_trusted_certificate_is_validated(bool matchesName, int day, int stage, bool isAdvisory)
    {
        DateTimeOffset now = DateTimeOffset.UnixEpoch.AddYears(60);
        CheckResult[] results =
        [
            .. new PresentedCertificate("", now.AddDays(-1), now.AddDays(1), matchesName, IsTrusted: true).Validate(
                "users",
                "vpn.example.com",
                now.AddDays(day)
            ),
        ];
        Assert.That(((int)results[0].Stage, results[0].IsAdvisory, results[1].IsFailure), Is.EqualTo((stage, isAdvisory, false)));
    }

    [Test]
    public void An_update_is_no_lag_for_as_long_as_it_advances()
    {
        var check = new AppliedUsersCheck();
        JsonObject root = Configuration("""{ "clients": [{ "id": "${user}" }] }""");
        HashSet<ulong> removedUser = [1];

        bool[] lags = [.. ((ulong[])[0, 100, 200, 200]).Select(done => check.Run(FleetUsers.None, root, removedUser, done)!.IsFailure)];

        Assert.That(lags, Is.EqualTo([false, false, false, true]));
    }

    [Test]
    public void The_engine_lags_if_the_same_user_is_wrong_twice()
    {
        var check = new AppliedUsersCheck();
        JsonObject root = Configuration("""{ "clients": [{ "id": "${user}" }] }""");
        FleetUsers users = FleetUsers.None with
        {
            Users = FleetUsers
                .None.Users.Add(
                    "a",
                    new FleetUser
                    {
                        Name = "a",
                        Number = 1,
                        Id = "a",
                    }
                )
                .Add(
                    "b",
                    new FleetUser
                    {
                        Name = "b",
                        Number = 2,
                        Id = "b",
                        IsOff = true,
                    }
                )
                .Add(
                    "c",
                    new FleetUser
                    {
                        Name = "c",
                        Number = 3,
                        Id = "c",
                        ExpiresUnixMs = 5,
                    }
                ),
        };
        ulong[][] rounds =
        [
            [1],
            [1],
            [1, 3],
            [1, 3],
            [],
            [1, 2],
            [1, 2],
            [1, 9],
            [1, 9],
            [],
            [],
            [1],
        ];
        Assert.That(
            rounds.Select(applied => check.Run(users, root, applied.ToHashSet())!.IsFailure).ToArray(),
            Is.EqualTo([false, false, false, false, false, false, true, false, true, false, true, false])
        );
    }

    [Test]
    public void A_hung_engine_is_restarted_at_most_every_five_minutes()
    {
        var time = new ManualTimeProvider();
        var detector = new HangDetector(time);
        Assert.That(Add(ProbeResult.Failure, 5) + Add(ProbeResult.Silence, 2) + Add(ProbeResult.Inconclusive, 5), Is.Zero);
        Assert.That(Add(ProbeResult.Silence, 9), Is.EqualTo(1));
        Assert.That((Add(ProbeResult.Failure, 1), detector.IsHung), Is.EqualTo((0, true)));
        time.Advance(TimeSpan.FromMinutes(5));
        Assert.That(Add(ProbeResult.Silence, 9), Is.EqualTo(1));
        Assert.That((Add(ProbeResult.Success, 1), detector.IsHung), Is.EqualTo((0, false)));
        Assert.That((Add(ProbeResult.Silence, 3), detector.IsRestartDeferred), Is.EqualTo((0, true)));
        time.Advance(TimeSpan.FromMinutes(5));
        Assert.That((Add(ProbeResult.Silence, 2), detector.IsRestartDeferred), Is.EqualTo((1, false)));

        int Add(ProbeResult result, int count) => Enumerable.Range(0, count).Count(_ => detector.Add(result));
    }

    [TestCase(0, false)]
    [TestCase(3, true)]
    public async Task Late_timers_mean_starvation(int seconds, bool isStarved)
    {
        var time = new ManualTimeProvider();
        var work = new TaskCompletionSource();
        Task<bool> measured = StallMeter.IsStarvedDuringAsync(work.Task, time);
        time.Stall(TimeSpan.FromSeconds(seconds));
        work.SetResult();
        Assert.That(await measured, Is.EqualTo(isStarved));
    }

    [Test]
    public void Only_changes_are_reported()
    {
        var failed = new CheckResult("users", "http://target.test/", CheckStage.Egress, "no data");
        var known = new ServerChecks { Results = [failed with { SinceUnixMs = 5 }] };
        Assert.That(CheckReporter.ReportOf(new CheckRound([failed]), known), Is.Null);
        Assert.That(CheckReporter.ReportOf(new CheckRound([]), ServerChecks.None), Is.Null);
        Assert.That(CheckReporter.ReportOf(new CheckRound([]), known), Is.EqualTo(new ReportChecks()));
        Assert.That(CheckReporter.ReportOf(new CheckRound([failed], true), known), Is.EqualTo(new ReportChecks { IsInconclusive = true }));
        Assert.That(CheckReporter.ReportOf(new CheckRound([failed]), known with { IsInconclusive = true })!.Results, Has.Count.EqualTo(1));
    }

    [Test]
    public void A_loopback_server_has_no_default_targets()
    {
        Assert.That(new CheckOptions().TargetsFor(IPAddress.Parse("127.0.1.1")), Is.Empty);
        Assert.That(new CheckOptions().TargetsFor(IPAddress.Parse("203.0.113.1")), Has.Count.EqualTo(2));
    }

    [TestCase("[]", 0)]
    [TestCase("""["https://target.test/a", "https://target.test/a"]""", 1)]
    [TestCase("""["target.test"]""", null)]
    [TestCase("""["http://me:secret@target.test/"]""", null)]
    [TestCase("""["http://a.test", "http://b.test", "http://c.test", "http://d.test", "http://e.test"]""", null)]
    public void Targets_are_validated(string targets, int? count)
    {
        using var files = new FleetFiles();
        files.Edit(root => root["detection"]!["checkTargets"] = JsonNode.Parse(targets));
        Assert.That(
            () => NodeConfigurationReader.Read(files.Config).Detection.Checks.Targets!.Count,
            count is null ? Throws.TypeOf<OperatorException>().With.Message.Contains("checkTargets") : Is.EqualTo(count)
        );
    }

    private static JsonObject Configuration(string settings)
    {
        JsonObject root = JsonNode
            .Parse(
                $$"""
                { "inbounds": [{ "tag": "users", "port": 443, "protocol": "vless", "settings": {{settings}} }] }
                """
            )!
            .AsObject();
        UserSeat.SetApart(root);
        CheckAccess.Add(root, User);
        return root;
    }
}
