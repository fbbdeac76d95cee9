using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Bans;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Clock;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Reach;
using NexaLoak.Tests.Orchestrator.Clock;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Orchestrator.Bans;

/// <summary>Neither a wrong clock nor another interval stops ban detection.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Parallelizable(ParallelScope.All)]
public sealed class BanClockTests
{
    private readonly FakeLog _log = new();
    private readonly FakeSecrets _secrets = new();
    private readonly ManualTimeProvider _time = new();
    private readonly SkewedClock _clock;
    private readonly Source _source = new();

    public BanClockTests()
    {
        _clock = new SkewedClock(_time);
        _log.Send(FleetBuilder.Agree());
        _log.AddHealthyNodes(2);
        SetInterval(1);
    }

    private Observer? Known => _log.State.View.Fleet.Bans.Observers.GetValueOrDefault(Source.Id);

    [Test]
    public async Task A_longer_interval_still_finds_a_ban()
    {
        await using RunningWork leader = Lead(1);
        await AwaitRoundAsync();
        SetInterval(2);
        await AwaitBanAsync();
    }

    [Test]
    public async Task A_ban_is_found_after_the_leaders_clock_was_wrong([Values(3, -3)] int days, [Values] bool changesLeader)
    {
        await using (Lead(1))
        {
            await AwaitRoundAsync();
            _clock.Skew = TimeSpan.FromDays(days);
            await AwaitRoundAsync();
            await AwaitRoundAsync();
            _clock.Skew = TimeSpan.Zero;
            if (!changesLeader)
            {
                await AwaitBanAsync();
                return;
            }
        }

        await using RunningWork next = Lead(2);
        await AwaitBanAsync();
    }

    [Test]
    public async Task A_round_that_an_earlier_version_numbered_in_the_future_stops_nothing()
    {
        _log.Send(
            new Command
            {
                ReportReach = new ReportReach
                {
                    Observer = Source.Id,
                    Network = "AS1",
                    Round = 9_000_000_000,
                },
            }
        );
        await using RunningWork leader = Lead(1);
        await AwaitBanAsync();
    }

    [Test]
    public async Task A_new_leader_waits_for_the_rest_of_the_interval()
    {
        SetInterval(60);
        await using (Lead(1))
        {
            await AwaitRoundAsync();
        }

        long first = Known!.SeenUnixMs;
        await using RunningWork next = Lead(2);
        await AwaitRoundAsync();
        Assert.That(Known.SeenUnixMs - first, Is.GreaterThanOrEqualTo(60_000));
    }

    [Test]
    public void A_shared_service_is_asked_again_after_the_clock_was_ahead()
    {
        var pace = new SourcePace(_clock);
        _clock.Skew = TimeSpan.FromDays(3);
        pace.Rest(TimeSpan.FromMinutes(15));
        _clock.Skew = TimeSpan.Zero;
        Assert.That(pace.IsResting, Is.True);
        _time.Advance(TimeSpan.FromMinutes(15));
        Assert.That(pace.IsResting, Is.False);
    }

    [Test]
    public void Future_times_are_brought_back_to_the_present()
    {
        const long Now = FleetBuilder.Time - (3 * TimeSpan.MillisecondsPerDay);
        var probe = new ReportReach
        {
            Observer = "probe/a",
            Source = Observer.Probe,
            Network = "AS1",
            Round = FleetBuilder.Time / 1_000,
        };
        _log.Send(new Command { ReportReach = probe });
        _log.Send(new Command { ReportConnections = new ReportConnections() });
        _log.Send(
            new Command
            {
                SettleBan = new SettleBan { Name = "n2", IsBanned = true },
            }
        );
        FleetData damaged = _log.State.View.Fleet;
        Assert.That(ClockCommands.Correct(damaged, FleetBuilder.Time), Is.SameAs(damaged));

        FleetData corrected = ClockCommands.Correct(damaged, Now);
        Observer observer = corrected.Bans.Observers["probe/a"];
        Assert.That((observer.SeenUnixMs, observer.BlindSinceUnixMs, observer.Round), Is.EqualTo((Now, Now, (ulong)Now / 1_000)));
        Assert.That((corrected.Bans.Bans["n2"].SinceUnixMs, corrected.Bans.Uses["n1"].SeenUnixMs), Is.EqualTo((Now, Now)));
        Assert.That(ClockCommands.Correct(corrected, Now), Is.SameAs(corrected));
    }

    private void SetInterval(int seconds) =>
        _secrets.Texts[SecretNames.Observers] = $$"""{ "everySeconds": {{seconds}}, "observers": [{ "name": "o", "fake": "x" }] }""";

    private Task AwaitRoundAsync()
    {
        ulong? round = Known?.Round;
        return _time.AdvanceUntilAsync(() => Known?.Round != round, "there is another round");
    }

    private Task AwaitBanAsync()
    {
        _source.IsBlocked = true;
        return _time.AdvanceUntilAsync(() => Known?.Servers.GetValueOrDefault("n2") is { IsCut: true }, "the ban is found");
    }

    private RunningWork Lead(ulong term)
    {
        var raft = new FakeRaft(_log);
        raft.Lead(term);
        var document = new ObservationDocument([_source]);
        var plan = new ObservationPlanReader(_secrets, _log.State, document, NullLogger<ObservationPlanReader>.Instance);
        var self = new NodeDescription("c1", "n1", "vpn.example.com", "example.com", "", "", new Dictionary<NodeId, string>());
        return RunningWork.Start(
            new ReachRounds(
                raft,
                _log.State,
                new FleetProposer(raft, _clock),
                plan,
                new ConnectionSource(_log.State, _clock),
                new ObserverAccess(plan, _log.State, self, new OtherVoters()),
                self,
                _source,
                _clock,
                NullLogger<ReachRounds>.Instance
            )
        );
    }

    private sealed class Source : IReachSource, IReachSourceReader, IServedPort
    {
        public const string Id = "o";

        public volatile bool IsBlocked;

        public string Name => Id;

        public string Kind => "fake";

        public string Key => Kind;

        public bool IsTls => false;

        public bool HasPage => false;

        public IReachSource Read(string name, SettingsSection section)
        {
            _ = section.Text(Key);
            return this;
        }

        public Task<ReachResult?> LookAsync(IReadOnlyList<ReachTarget> servers, CancellationToken cancellationToken) =>
            Task.FromResult<ReachResult?>(new([new ReachRound(Id, "AS1", "", [.. servers.Select(Look)])]));

        private ReachSight Look(ReachTarget server) =>
            new()
            {
                Node = server.Node,
                Address = server.Address,
                Reach = IsBlocked && server.Node == "n2" ? ReachClass.Dark : ReachClass.Ok,
            };
    }
}
