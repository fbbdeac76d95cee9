using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Bans;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Reach;
using NexaLoak.Orchestrator.Providers.Reach.CheckHost;
using NexaLoak.Orchestrator.Providers.Reach.Url;
using NexaLoak.Tests.Orchestrator.Providers;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Orchestrator.Bans;

/// <summary>An observer's errors reach the operator.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Parallelizable(ParallelScope.All)]
public sealed class ObserverStatusTests : IDisposable
{
    private const string Error = "No result for n1 from AS1: home returned status 403.";

    private readonly FakeLog _log = new();
    private readonly FakeSecrets _secrets = new();
    private readonly ManualTimeProvider _time = new();
    private readonly LogSink _lines = new();

    private FleetData Fleet => _log.State.View.Fleet;

    public void Dispose() => _lines.Dispose();

    [Test]
    public async Task A_failure_is_logged_once_shown_on_every_voter_and_cleared()
    {
        await using ScriptedProvider api = await ScriptedProvider.StartAsync();
        api.Respond = (_, _) => (403, "");
        await using RunningWork leader = Lead(api, FleetBuilder.Agree());
        await _time.AdvanceUntilAsync(() => !Fleet.Bans.Sources.IsEmpty, "the failure is replicated");
        await _time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(5));

        long since = Fleet.Bans.Sources["home"].FailingSinceUnixMs;
        var source = new UrlSource("home", "", "AS1", "", api.Http);
        Assert.That(BanMapping.ToObserver(source, ObservationPlan.None, Fleet).Error, Is.EqualTo(Error));
        Assert.That(BanTable.Of(Fleet, _time.GetUtcNow()), Does.Contain("Observer home has been failing since").And.EndWith(Error));
        Assert.That(FleetBans.From(Fleet.Bans.ToRecord()).Sources["home"], Is.EqualTo(Fleet.Bans.Sources["home"]));
        Assert.That(_lines.Warnings, Is.EqualTo([$"Observer home: {Error}"]));
        Assert.That(ObserverFindings.Of(Fleet, since + (19 * TimeSpan.MillisecondsPerMinute)), Is.Empty);
        Assert.That(ObserverFindings.Of(Fleet, since + (20 * TimeSpan.MillisecondsPerMinute)).Single().You, Does.StartWith(Error));

        api.Respond = (_, _) => (200, "1");
        await _time.AdvanceUntilAsync(() => Fleet.Bans.Sources.IsEmpty, "the failure is cleared");
        Assert.That(_lines.Informations, Does.Contain("Observer home works again."));
    }

    [Test]
    public async Task The_failure_of_a_removed_observer_is_forgotten()
    {
        await using ScriptedProvider api = await ScriptedProvider.StartAsync();
        await using RunningWork leader = Lead(api, FleetBuilder.Agree());
        await _time.AdvanceUntilAsync(() => !Fleet.Bans.Sources.IsEmpty, "the failure is replicated");

        _secrets.Texts[SecretNames.Observers] = """{ "observers": [] }""";
        await _time.AdvanceUntilAsync(() => Fleet.Bans.Sources.IsEmpty, "the failure is forgotten");
    }

    [Test]
    public async Task Before_an_upgrade_is_finished_a_failure_is_only_logged()
    {
        await using ScriptedProvider api = await ScriptedProvider.StartAsync();
        await using RunningWork leader = Lead(api, FleetBuilder.AgreeBefore(Command.KindOneofCase.ReportSourceStatus));
        await _time.AdvanceUntilAsync(() => _lines.Warnings.Any(), "the failure is logged");

        api.Respond = (_, _) => (200, "1");
        await _time.AdvanceUntilAsync(() => !Fleet.Bans.Observers.IsEmpty, "the observer reports");
        Assert.That(_log.Entries.Select(entry => Command.Parser.ParseFrom(entry.Command).ReportSourceStatus), Has.All.Null);
    }

    [TestCase("""{ "error": "limit_exceeded" }""", "check-host.net returned status 200: limit_exceeded. Tests resume", "")]
    [TestCase("""{ "request_id": "r", "nodes": { "a": ["ir"] }, "a": [{ "time": 1 }] }""", "", "check-host.net did not use b.")]
    public async Task Check_host_reports_a_refusal_and_an_unknown_node(string response, string error, string warning)
    {
        await using ScriptedProvider api = await ScriptedProvider.StartAsync();
        api.Respond = (_, _) => (200, response);
        var source = new CheckHostSource("ch", api.Address, ["a", "b"], TimeSpan.FromMinutes(1), api.Http, new SkippingTimeProvider());

        ReachResult result = (await source.LookAsync([new ReachTarget("n1", "203.0.113.1", 443)], default))!;

        Assert.That(result.Error, error.Length == 0 ? Is.Empty : Does.StartWith(error));
        Assert.That(result.Warning, warning.Length == 0 ? Is.Empty : Does.StartWith(warning));
    }

    private RunningWork Lead(ScriptedProvider api, Command agreement)
    {
        _log.Send(agreement);
        _log.AddHealthyNodes(2);
        _secrets.Texts[SecretNames.Observers] =
            $$"""{ "everySeconds": 1, "observers": [{ "name": "home", "network": "AS1", "url": "{{api.Address}}{address}" }] }""";
        var raft = new FakeRaft(_log);
        raft.Lead(1);
        var document = new ObservationDocument([new UrlSourceReader(api.Http)]);
        var plan = new ObservationPlanReader(_secrets, _log.State, document, NullLogger<ObservationPlanReader>.Instance);
        var self = new NodeDescription("c1", "n1", "vpn.example.com", "example.com", "", "", new Dictionary<NodeId, string>());
        return RunningWork.Start(
            new ReachRounds(
                raft,
                _log.State,
                new FleetProposer(raft, _time),
                plan,
                new ConnectionSource(_log.State, _time),
                new ObserverAccess(plan, _log.State, self, new OtherVoters()),
                self,
                new PlainPort(),
                _time,
                _lines.CreateLogger<ReachRounds>()
            )
        );
    }

    private sealed class PlainPort : IServedPort
    {
        public bool IsTls => false;

        public bool HasPage => false;
    }
}
