using System.Net.Sockets;
using System.Runtime.Versioning;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features.Vpn.Impact;
using NexaLoak.Orchestrator.Features.Vpn.Keys;
using NexaLoak.Orchestrator.Features.Vpn.Rollouts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Vpn.Keys;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Vpn.Keys;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn.Rollouts;

/// <summary>The controllers of a leader and of its servers together. The leader's clock stands still, so no step times out.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[UnsupportedOSPlatform("windows")]
public sealed class VpnStepRunnerTests : IDisposable
{
    private readonly ManualTimeProvider _time = new();
    private FakeLog _log = null!;
    private FakeRaft _raft = null!;
    private RolloutServer[] _servers = [];
    private VpnRolloutController _leader = null!;

    private FleetData Fleet => _log.State.View.Fleet;

    private string Starts => string.Concat(_servers.Select(server => server.Host.Starts.Count));

    public void Dispose() => _leader.Dispose();

    [TearDown]
    public async Task StopAsync()
    {
        await _leader.StopAsync(CancellationToken.None);
        await Task.WhenAll(_servers.Select(server => server.DisposeAsync().AsTask()));
    }

    [Test]
    public async Task A_bad_template_affects_only_the_canary_and_a_good_one_restarts_each_engine_once([Values(1, 3)] int servers)
    {
        await ServeAsync(servers);
        _log.SetDocument(Document("broken"));
        await UntilAsync(IsRolledBack, "the canary is rolled back");
        Assert.That(Starts, Is.EqualTo("311"[..servers]));
        Assert.That(Fleet.VpnRollout.Rollback!.Cause, Does.StartWith("n1 failed a check").And.EndWith("egress: no answer"));

        _log.SetDocument(Document("good"));
        await UntilAsync(() => IsSettled(3), "all servers run the good one");
        Assert.That(Starts, Is.EqualTo("422"[..servers]));
    }

    [Test]
    public async Task An_overload_before_the_change_lets_no_bad_template_pass()
    {
        await ServeAsync(1);
        _servers[0].Sessions.Follow(new Users.ListedConnections { StarvedBy = _time });
        int checks = 0;
        _servers[0].IsBroken = configuration => ++checks <= 60 || configuration.Contains("broken", StringComparison.Ordinal);

        _log.SetDocument(Document("broken"));

        await UntilAsync(() => IsRolledBack() || IsSettled(2), "the rollout ends");
        Assert.That(Fleet.VpnRollout.Rollback?.Cause, Does.EndWith("egress: no answer"));
    }

    [Test]
    public async Task An_overload_after_the_restart_rolls_no_good_template_back()
    {
        await ServeAsync(1);
        _servers[0].Sessions.Follow(new Users.ListedConnections { StarvedBy = _time });
        long? restarted = null;
        _servers[0].IsBroken = configuration =>
            configuration.Contains("good", StringComparison.Ordinal)
            && _time.GetElapsedTime(restarted ??= _time.GetTimestamp()) < TimeSpan.FromSeconds(12);

        _log.SetDocument(Document("good"));

        await SlowlyUntilAsync(() => Fleet.VpnRollout.Rollback is not null || IsSettled(2), "the rollout ends");
        Assert.That(Fleet.VpnRollout.Rollback, Is.Null);
    }

    [Test]
    public async Task A_canary_that_cannot_report_its_failure_returns_to_the_stable_revision([Values] bool isCertificate)
    {
        await ServeAsync(2);
        RolloutServer canary = _servers[0];
        canary.Host.OnStart = configuration =>
        {
            // The call for the return to the stable revision may still be running when this test restores the link.
            if (configuration != canary.Host.Starts[0])
            {
                canary.Raft.LosesForwarded = true;
            }

            return Task.CompletedTask;
        };
        if (isCertificate)
        {
            canary.IsBroken = configuration => configuration != canary.Host.Starts[0];
            _log.Require(RolloutLog.SetCertificate("new"));
        }
        else
        {
            _log.SetDocument(Document("broken"));
        }

        await UntilAsync(() => Starts == "31" && canary.Reporter.Report.DocumentVersion == 1, "the canary goes back");
        Assert.That(canary.Host.Starts[^1], Is.EqualTo(canary.Host.Starts[0]));
        Assert.That(Fleet.VpnRollout.RunsCandidate("n1"), "the fleet has heard nothing");

        canary.Host.OnStart = _ => Task.CompletedTask;
        canary.Raft.LosesForwarded = false;
        await UntilAsync(() => Fleet.VpnRollout.Rollback is not null && IsSettled(1), "the fleet follows");
        canary.IsBroken = _ => false;
        _log.SetDocument(Document("good"));
        await UntilAsync(() => IsSettled(Fleet.LatestDocument.Version), "the next change passes");
        Assert.That(Starts, Is.EqualTo("42"));
    }

    [Test]
    public async Task The_canary_is_tested_with_the_links_that_should_keep_working([Values] bool keepsLinks)
    {
        await ServeAsync(1);
        _log.SetDocument(ForUsers("first", "${user}"));
        await UntilAsync(() => IsSettled(2), "users have links");

        _log.SetDocument(ForUsers("strict", "${user}").Replace("vless", keepsLinks ? "vless" : "vmess", StringComparison.Ordinal));

        await UntilAsync(() => IsSettled(keepsLinks ? 2ul : 3), "the rollout ends");
        Assert.That(Fleet.VpnRollout.Rollback?.Cause, keepsLinks ? Does.EndWith("old link: rejected") : Is.Null);
    }

    [Test]
    public async Task A_config_that_accepts_no_user_is_rolled_back_or_if_forced_is_reported([Values] bool isForced)
    {
        await ServeAsync(1);
        _log.Require(
            new Command
            {
                SaveUsers = new SaveUsers
                {
                    Users =
                    {
                        new UserRecord { Name = "anna", Id = V2Ray.User },
                    },
                },
            }
        );
        _log.SetDocument(ForUsers("first", "${user}"));
        await UntilAsync(() => IsSettled(2), "anna is served");

        var typo = new SetVpnConfiguration { Document = ForUsers("typo", "${user:premuim}"), Replaces = 2 };
        _log.Require(isForced ? new Command { ForceVpnConfiguration = typo } : new Command { SetVpnConfiguration = typo });

        await UntilAsync(() => IsSettled(isForced ? 3ul : 2) && _servers[0].Reporter.Report.AcceptsUsers != isForced, "the rollout ends");
        Assert.That(Fleet.VpnRollout.Rollback?.Cause, isForced ? Is.Null : Does.EndWith("any active user"));
        Assert.That(Fleet.VpnRollout.PreviousDocument?.Version, Is.EqualTo(isForced ? 2 : 1));
        var census = new UserAccessCensus(UserAccessCensusTests.SetupOf);
        NodeView view = census.AddToView(RolloutLog.LeaderView with { Vpn = _servers[0].Reporter.Report }, Fleet);
        Assert.That(
            VpnFindings.Of(Fleet, view).Concat(VpnFindings.UsersWithoutLink(view)).Select(finding => finding.Doing),
            isForced ? Has.One.Contains("only users in premuim") : Is.Empty
        );
    }

    [Test]
    public async Task The_baseline_survives_a_restart_of_the_canarys_node_and_a_new_term()
    {
        await ServeAsync(2);
        _log.SetDocument(Document("broken"));

        // The clock must move, because a controller may still be in a delay from the first template.
        await UntilAsync(() => _servers[0].Host.Starts.Count > 1, "the canary runs the candidate");
        await _servers[0].StartAsync();
        _raft.Lead(2);
        await UntilAsync(IsRolledBack, "the canary is rolled back");
        Assert.That(_servers[0].Host.Starts[^1], Does.Not.Contain("broken"));
        Assert.That(_servers[1].Host.Starts, Has.Count.EqualTo(1));
    }

    [Test]
    public async Task A_server_whose_disk_was_full_takes_the_certificate_when_it_has_room_again()
    {
        await ServeAsync(2);
        string old = _servers[0].Host.Starts[0];
        _servers[0].Host.OnStart = configuration =>
            configuration == old ? Task.CompletedTask : throw new IOException("No space left on device");
        _log.Require(RolloutLog.SetCertificate("new"));
        await UntilAsync(() => RolloutLog.CertificateOn(Fleet, "n1") == "new" && !Fleet.VpnRollout.IsActive, "the others go on");
        await UntilAsync(() => _servers[0].Reporter.Report.DocumentError.Contains("No space", StringComparison.Ordinal), "n1 says why");

        _servers[0].Host.OnStart = _ => Task.CompletedTask;
        await UntilAsync(() => IsSettled(1), "n1 catches up");
        Assert.That(_servers[0].Host.Starts[^1], Is.Not.EqualTo(old));
    }

    [Test]
    public async Task Different_key_files_are_reported_until_the_fleet_key_replaces_them_and_a_rotation_restarts_each_engine_once()
    {
        await ServeAsync(2, isXray: true);
        Array.ForEach(_servers, server => File.WriteAllText(Path.Combine(server.Folder, "key"), RealityKey.Generate().PrivateKey));
        _log.SetDocument(KeyLog.Template("${file:key}"));
        await UntilAsync(() => IsSettled(2) && RealityKeyFindings.Of(Fleet).Any(), "the fleet sees that the keys differ");

        _log.Require(KeyLog.Set(RealityKey.Generate()));
        _log.SetDocument(KeyLog.Template());
        await UntilAsync(() => IsSettled(3) && Fleet.RealityKeys.Local.IsEmpty, "all servers run the fleet's key");

        RealityKey next = RealityKey.Generate();
        _log.Require(KeyLog.Set(next));
        await UntilAsync(() => IsSettled(3), "the rotation ends");
        Assert.That(_servers.Select(server => server.Host.Starts[^1]), Is.All.Contains(next.PrivateKey));
        Assert.That(Starts, Is.EqualTo("44"));
    }

    [Test]
    public async Task Only_a_server_with_connections_is_drained_and_the_wait_is_bounded([Values] bool isRollout)
    {
        await ServeAsync(2);
        using var user = new TcpClient();
        await user.ConnectAsync(_servers[0].Endpoint);
        bool[] wasDrained = new bool[2];
        foreach (int index in (int[])[0, 1])
        {
            _servers[index].Host.OnStart = _ => Task.FromResult(wasDrained[index] = HasAskedForDrain(index + 1));
            if (!isRollout)
            {
                _log.Require(new Command { SteerService = new SteerService { Name = $"n{index + 1}" } });
            }
        }

        if (isRollout)
        {
            _log.SetDocument(Document("good"));
        }

        await UntilAsync(
            () => Starts == "22" && wasDrained[0] && Fleet.RestartDrains.IsEmpty,
            "both have restarted, and the drain is over"
        );
        Assert.That(wasDrained[1], Is.False);
    }

    [Test]
    public async Task The_drain_of_a_restart_lasts_until_the_engine_has_started()
    {
        await ServeAsync(2);
        using var user = new TcpClient();
        await user.ConnectAsync(_servers[0].Endpoint);
        var started = new TaskCompletionSource();
        _servers[0].Host.OnStart = _ => started.Task;

        _log.Require(new Command { SteerService = new SteerService { Name = "n1" } });
        await UntilAsync(() => Starts == "21", "n1 begins its restart");
        await _time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(5));
        Assert.That(Fleet.RestartDrains, Does.Contain("n1"));

        started.SetResult();
        await UntilAsync(() => Fleet.RestartDrains.IsEmpty, "the drain is over");
    }

    [TestCase(1, "n1 failed a check after the change, possibly only because it lacks CPU: egress: no answer")]
    [TestCase(2, null)]
    public async Task An_overload_after_the_restart_undoes_only_an_unproven_change(int overloaded, string? cause)
    {
        await ServeAsync(servers: overloaded);
        _servers[overloaded - 1].Sessions.Follow(new Users.ListedConnections { StarvedBy = _time });
        _servers[overloaded - 1].IsBroken = configuration => configuration.Contains("good", StringComparison.Ordinal);
        _log.Require(new Command { ReportOverload = new() { IsOverloaded = true } }, overloaded);

        _log.SetDocument(Document("good"));

        await UntilAsync(() => IsRolledBack() || IsSettled(2), "the rollout ends");
        Assert.That(Fleet.VpnRollout.Rollback?.Cause, Is.EqualTo(cause));
        Assert.That(HasAskedForDrain(overloaded), "it has users, although no connection lasts");
    }

    [TestCase(500, true)]
    [TestCase(10_000, false)]
    public async Task A_server_whose_users_make_only_short_requests_is_drained(int idleMs, bool isDrained)
    {
        await ServeAsync(2);
        _servers[0].Sessions.Follow(new Users.ListedConnections { Devices = [new DeviceUse { User = 1, IdleMs = idleMs }] });

        _log.Require(new Command { SteerService = new SteerService { Name = "n1" } });
        await UntilAsync(() => Starts == "21", "n1 has restarted");

        Assert.That(HasAskedForDrain(1), Is.EqualTo(isDrained));
    }

    [Test]
    public async Task A_connection_of_the_health_check_causes_no_drain()
    {
        await ServeAsync(2);
        await _servers[0].CheckConnection.ConnectAsync(_servers[0].Endpoint);

        _log.Require(new Command { SteerService = new SteerService { Name = "n1" } });

        await UntilAsync(() => Starts == "21", "n1 has restarted");
        Assert.That(HasAskedForDrain(1), Is.False);
    }

    [Test]
    public async Task A_node_that_restarts_ends_its_drain_and_leaves_the_engine_running()
    {
        await ServeAsync(2);
        _log.Require(new Command { SetVoters = new SetVoters { RaftIds = { 1, 2 } } });
        var exit = new RegisterNode
        {
            Name = "n3",
            Address = "203.0.113.3",
            ServicePort = 443,
            ApiAddress = "203.0.113.3:8080",
        };
        _log.Require(new Command { RegisterNode = exit }, proposer: 3);
        _log.Require(new Command { DrainForRestart = new DrainForRestart() });
        await _servers[0].StartAsync();
        await UntilAsync(() => IsSettled(1) && Fleet.RestartDrains.IsEmpty, "n1 is back");
        Assert.That(Starts, Is.EqualTo("11"), "an exit node that has joined is no reason for a restart");
    }

    private static string Document(string mark)
    {
        JsonObject document = V2Ray.Document();
        document["note"] = $"{mark} ${{tls}}";
        return document.ToString();
    }

    private static string ForUsers(string mark, string id) => Document(mark).Replace(V2Ray.User, id, StringComparison.Ordinal);

    private bool HasAskedForDrain(int node) =>
        _log
            .Entries.Select(entry => Command.Parser.ParseFrom(entry.Command))
            .Any(command => command.Proposer == (ulong)node && command.DrainForRestart is { IsOver: false });

    // A canary that returns by itself reports the stable version before its engine has restarted.
    private bool IsRolledBack() =>
        Fleet.VpnRollout.Rollback is not null && IsSettled(1) && !_servers[0].IsBroken(_servers[0].Host.Starts[^1]);

    private bool IsSettled(ulong version) =>
        !Fleet.VpnRollout.IsActive
        && !VpnRevisions.HasQueued(Fleet)
        && _servers.All(server => server.Reporter.Report is { DocumentError: "" } report && report.DocumentVersion == version);

    private Task UntilAsync(Func<bool> condition, string expectation) => _time.AdvanceUntilAsync(condition, expectation);

    // At the usual pace, a brief stall of this process would use up a whole retry period.
    private Task SlowlyUntilAsync(Func<bool> condition, string expectation) =>
        Eventually.Holds(
            () =>
            {
                _time.Advance(TimeSpan.FromMilliseconds(20));
                return condition();
            },
            expectation
        );

    private async Task ServeAsync(int servers, bool isXray = false)
    {
        _log = RolloutLog.Create(servers);
        _raft = new FakeRaft(_log);
        _raft.Lead(1);
        var clock = new StoppedClock(_time.GetUtcNow());
        _leader = new VpnRolloutController(
            _raft,
            _log.State,
            new FleetProposer(_raft, clock),
            clock,
            NullLogger<VpnRolloutController>.Instance
        );
        _log.Require(RolloutLog.SetCertificate("old"));
        _log.SetDocument(Document("first"));
        _servers = [.. Enumerable.Range(1, servers).Select(id => new RolloutServer(_log, id, _time, isXray))];
        await Task.WhenAll(_servers.Select(server => server.StartAsync()).Append(_leader.StartAsync(CancellationToken.None)));
        await UntilAsync(() => Fleet.DocumentUses.Count == servers && IsSettled(1), "all servers run the first template");
    }

    /// <summary>No deadline passes, but timers fire in real time.</summary>
    private sealed class StoppedClock(DateTimeOffset now) : TimeProvider
    {
        public override long GetTimestamp() => 0;

        public override DateTimeOffset GetUtcNow() => now;
    }
}
