using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features.Health.Checks;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Features.Vpn.Keys;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Health;

/// <summary>What three servers report about their engines, and which of them lag.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class UpdateLagTests
{
    private static readonly VpnDocument Stable = new() { Version = 1, Text = """{ "privateKey": "${reality}" }""" };
    private static readonly FleetUser Anna = new()
    {
        Name = "anna",
        Number = 1,
        Id = "a",
    };

    private readonly ManualTimeProvider _time = new();
    private readonly FakeLog _log = new();
    private readonly UpdateLag _lag;
    private FleetData _fleet;

    public UpdateLagTests()
    {
        _log.AddHealthyNodes(3);
        _log.Send(FleetBuilder.Agree());
        (_lag, _fleet) = (new UpdateLag(_time), _log.State.View.Fleet with { Vpn = Stable });
        SetKey("first");
        Confirm("n1", "n2", "n3");
    }

    [Test]
    public void A_server_that_misses_a_new_key_lags_if_its_config_uses_the_key([Values] bool isUsed)
    {
        _fleet = _fleet with { Vpn = isUsed ? Stable : Stable with { Text = "{}" } };
        SetKey("second");
        Confirm("n1", "n2");
        Assert.That(LagsAfter(23), Is.Empty);
        Assert.That(LagsAfter(1), Is.EqualTo(isUsed ? ["n3: the node has not confirmed the latest REALITY key"] : (string[])[]));
    }

    [Test]
    public void Reports_that_trail_a_stream_of_user_changes_are_no_lag_and_do_not_hide_an_old_config()
    {
        _fleet = _fleet with { Vpn = Stable with { Version = 2 } };
        string[] lags = [];
        for (int round = 1; round <= 10; round++)
        {
            Confirm("n1", "n2", "n3");
            _fleet = _fleet with
            {
                DocumentUses = _fleet.DocumentUses.SetItem("n3", new DocumentUse(1, "A file is missing.")),
                Users = _fleet.Users.Set(Anna with { ExpiresUnixMs = round }),
            };
            lags = LagsAfter(15);
        }

        Assert.That(lags, Is.EqualTo(["n3: the node has not confirmed the latest VPN config"]));
    }

    [Test]
    public void A_change_that_was_undone_is_not_missed()
    {
        _fleet = _fleet with { Users = _fleet.Users.Set(Anna) };
        Confirm("n1", "n2");
        Assert.That(LagsAfter(30), Has.Length.EqualTo(1));

        _fleet = _fleet with { Users = _fleet.Users.Remove("anna") };
        Confirm("n1", "n2");
        Assert.That(LagsAfter(30), Is.Empty);
    }

    [Test]
    public void A_rollout_makes_a_server_lag_only_if_it_keeps_the_candidate_after_a_rollback()
    {
        VpnRollout rollout = VpnRollout.None with { IsActive = true, Document = Stable with { Version = 2 } };
        _fleet = _fleet with { VpnRollout = rollout with { Steps = rollout.Steps.Add("n3", new VpnStep(VpnStepPhase.Testing, 0)) } };
        Assert.That(LagsAfter(60), Is.Empty, "n3 is being updated, and it is not the others' turn");

        Confirm("n3");
        _fleet = VpnRevisions.RollBack(_fleet, "A check failed.", 0);
        Assert.That(LagsAfter(30), Is.EqualTo(["n3: the node has not confirmed the latest VPN config"]));
    }

    [TestCase(2, "", 144)]
    [TestCase(2, "A file is missing.", 24)]
    [TestCase(1, "", 24)]
    public void An_overloaded_server_gets_more_time_only_to_test_a_config(int version, string refusal, int limitSeconds)
    {
        _fleet = _fleet with
        {
            Vpn = Stable with { Version = (ulong)version },
            Users = _fleet.Users.Set(Anna),
            DocumentUses = _fleet.DocumentUses.SetItem("n3", new DocumentUse(1, refusal)),
            Checks = _fleet.Checks.SetItem("n3", _fleet.ChecksOf("n3") with { OverloadedSinceUnixMs = 1 }),
        };
        Confirm("n1", "n2");

        Assert.That(LagsAfter(limitSeconds - 1), Is.Empty);
        Assert.That(LagsAfter(1), Has.One.StartWith("n3"));
    }

    [Test]
    public void Nobody_lags_if_most_servers_do()
    {
        SetKey("second");
        Confirm("n1");
        Assert.That(LagsAfter(60), Is.Empty);
    }

    [Test]
    public void The_digest_follows_access_alone_and_is_the_same_on_an_exit_node()
    {
        FleetUsers users = FleetUsers.None.Set(Anna with { Note = "paid", QuotaBytes = 5 });
        FleetUser[] changed =
        [
            Anna,
            Anna with
            {
                Id = "b",
            },
            Anna with
            {
                Credentials = ProtocolCredentials.None.With("trojan", "b"),
            },
            Anna with
            {
                Groups = "b",
            },
            Anna with
            {
                IsOff = true,
            },
            Anna with
            {
                ExpiresUnixMs = 1,
            },
            Anna with
            {
                UsedUpUntilUnixMs = 1,
            },
        ];
        Assert.That(changed.Select(user => users.Set(user).AccessDigest), Is.Unique);
        Assert.That(users.Set(Anna).AccessDigest, Is.EqualTo(users.AccessDigest));
        Assert.That(Extract.For(_fleet with { Users = users }, "n3").Users.AccessDigest, Is.EqualTo(users.AccessDigest));
    }

    [Test]
    public async Task A_server_reports_what_its_engine_has_and_not_every_change()
    {
        var raft = new FakeRaft(_log, id: 2);
        raft.Lead(1);
        raft.Alter(status => status with { IsReady = true, Leader = raft.Id });
        var key = RealityKey.Generate();
        var vpn = new VpnReporter(new VpnSettings(443)) { Users = FleetUsers.None, Attempt = new ConfigAttempt(1, "", key.PrivateKey) };
        var sessions = new OpenSessions(_time, NullLogger<OpenSessions>.Instance);
        sessions.Follow(new Users.ListedConnections { StarvedBy = _time });
        var load = new EngineLoad(sessions, _time, NullLogger<EngineLoad>.Instance);
        await using RunningWork work = RunningWork.Start(
            new AppliedReporter(vpn, load, raft, _log.State, new FleetProposer(raft, _time), _time, NullLogger<AppliedReporter>.Instance)
        );
        await UntilReportedAsync();

        vpn.Attempt = new ConfigAttempt(2, "", RealityKey.Generate().PrivateKey) { Error = "A file is missing." };
        (long begun, int before) = (_time.GetTimestamp(), raft.Forwarded);
        for (int second = 1; second <= 30; second++)
        {
            vpn.Users = FleetUsers.None.Set(Anna with { ExpiresUnixMs = second });
            await _time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(1));
        }

        await UntilReportedAsync();
        Assert.That(raft.Forwarded - before, Is.AtMost(_time.GetElapsedTime(begun) / AppliedReporter.MinPause + 1));

        for (int step = 0; step < 2; step++)
        {
            AppliedState? last = _log.State.View.Fleet.ChecksOf("n2").Applied;
            load.OnUserUpdated();
            await _time.AdvanceUntilAsync(() => _log.State.View.Fleet.ChecksOf("n2").Applied != last, "a long update reports its progress");
        }

        await _time.AdvanceUntilAsync(() => load.IsOverloaded, "its lack of CPU is measured");
        load.OnUpdateEnded();
        await UntilReportedAsync();

        Task UntilReportedAsync() =>
            _time.AdvanceUntilAsync(
                () => _log.State.View.Fleet.ChecksOf("n2").Applied == new AppliedState(vpn.Users!.AccessDigest, key.Fingerprint),
                "the state has its report"
            );
    }

    private string[] LagsAfter(int seconds)
    {
        _lag.Observe(_fleet, _fleet, new HashSet<FleetNode>());
        _time.Advance(TimeSpan.FromSeconds(seconds));
        return [.. _lag.Observe(_fleet, _fleet, new HashSet<FleetNode>()).Select(lag => $"{lag.Key}: {lag.Value.Detail}")];
    }

    private void SetKey(string fingerprint)
    {
        var secret = new SealedSecret(ByteString.Empty, "", 0) { Fingerprint = fingerprint };
        _fleet = _fleet with { Secrets = _fleet.Secrets with { Secrets = _fleet.Secrets.Secrets.SetItem(SecretNames.RealityKey, secret) } };
    }

    private void Confirm(params string[] servers)
    {
        foreach (string server in servers)
        {
            var checks = new ServerChecks { Results = [new("", CheckResult.Users)], Applied = AppliedState.WantedOn(_fleet, server) };
            _fleet = _fleet with
            {
                Checks = _fleet.Checks.SetItem(server, checks),
                DocumentUses = _fleet.DocumentUses.SetItem(server, new DocumentUse(_fleet.DocumentOn(server).Version, "")),
            };
        }
    }
}
