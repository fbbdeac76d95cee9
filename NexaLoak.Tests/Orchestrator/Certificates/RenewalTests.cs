using System.Collections.Immutable;
using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Compatibility.ApiV1;
using NexaLoak.Orchestrator.Features.Certificates;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Certificates;
using NexaLoak.Orchestrator.Providers.Dns;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Orchestrator.Certificates;

/// <summary>When the leader renews the certificate, and what the fleet shows when that fails.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class RenewalTests
{
    private static readonly Uri Directory = new("https://ca.test/directory");

    private readonly ManualTimeProvider _time = new();
    private readonly FakeLog _log = new();
    private readonly FakeSecrets _secrets = new();
    private readonly FakeZones _zones = new();
    private readonly ScriptedAuthority _ca;
    private readonly CertificateService _service;

    public RenewalTests()
    {
        _ca = new ScriptedAuthority(_time);
        var self = new NodeDescription("c1", "n1", "vpn.example.com", "example.com", "", "", new Dictionary<NodeId, string>());

        // The scripted CA sets no challenge.
        _service = new CertificateService(_ca, records: null!, _zones, _secrets, _log.State, self, _time);
        _secrets.Texts[SecretNames.Acme] = CertificateAccount.Create(Directory, "").ToString();
    }

    private DateTimeOffset Now => _time.GetUtcNow();

    private FleetData Fleet => _log.State.View.Fleet;

    private CertificateRenewal Renewal => Fleet.DomainHealth.Renewal;

    [TestCase(false)]
    [TestCase(true)]
    public async Task Getting_a_certificate_keeps_the_account_key_unless_a_compromised_voter_had_it(bool isSeized)
    {
        Begin(age: TimeSpan.Zero);
        _log.AddHealthyNodes(2);
        _log.Send(
            new Command
            {
                SetSecret = new SetSecret { Name = SecretNames.Acme, Sealed = ByteString.CopyFromUtf8("sealed") },
            }
        );
        _log.Send(
            new Command
            {
                RemoveNode = new RemoveNode { Name = "n2", IsSeized = isSeized },
            }
        );
        string key = _service.Account!.Key;

        await _service.BeginAsync(Directory, "", "root", CancellationToken.None);

        Assert.That(_service.Account!.Key != key, Is.EqualTo(isSeized));
    }

    [TestCase(100, "vpn.example.com vpn.example.org")]
    [TestCase(145, "vpn.example.com")]
    public async Task Names_of_all_zones_are_ordered_until_a_lost_zone_would_let_the_certificate_expire(int ageHours, string domains)
    {
        Begin(age: TimeSpan.FromHours(ageHours));
        _log.AddHealthyNodes(1);
        _log.Serve("vpn.example.com", 1);
        _log.Send(new Command { SetName = new SetName { Name = "vpn.example.org" } });
        _log.Send(new Command { SetName = new SetName { Name = "de.vpn.example.org" } });
        _zones.Lost.Add("example.org");
        Assert.That(_service.IsDue(Renewal), Is.True);

        await _service.RenewAsync(_service.Account!, CancellationToken.None);
        Assert.That(_ca.LastOrderedNames, Is.EqualTo(domains.Split(' ').SelectMany(name => new[] { name, $"*.{name}" })));
    }

    [Test]
    public async Task A_certificate_that_expired_years_ago_is_renewed_as_after_the_restore_of_an_old_backup()
    {
        Begin(age: TimeSpan.FromDays(4_018));

        await using RunningWork leader = Lead(1);
        await UntilAsync(() => _service.Current!.NotAfter > Now, "it is renewed");
    }

    [Test]
    public async Task A_short_lived_certificate_is_renewed_once_at_two_thirds_of_its_lifetime()
    {
        DateTimeOffset due = Now.AddMinutes(5);
        string? old = Begin(age: (ScriptedAuthority.Lifetime * 2 / 3) - TimeSpan.FromMinutes(5));
        Assert.That(CertificatesV1.DescribeRenewal(_service.Describe()), Is.EqualTo("\nNext renewal: 2030-01-01 00:05 UTC."));
        Assert.That(
            CertificatesV1.DescribeRenewal(_service.Describe() with { RenewedBy = null, RenewsAt = null }),
            Does.Contain("does not renew")
        );

        await using (Lead(1))
        {
            await UntilAsync(() => _service.Current!.Id != old, "it is renewed");
            await PassAsync(minutes: 5);
        }

        Assert.That(_ca.Orders.Single().Time, Is.GreaterThanOrEqualTo(due));
        Assert.That(_ca.Orders.Single().Replaces, Is.EqualTo(old));
        Assert.That(Fleet.DomainHealth, Is.EqualTo(DomainHealth.None));
    }

    [Test]
    public async Task The_window_of_the_CA_decides_and_a_window_in_the_past_causes_one_renewal()
    {
        string? old = Begin(age: TimeSpan.FromDays(1));
        var later = new RenewalWindow(Now.AddDays(1), Now.AddDays(2), RetryAfter: TimeSpan.FromMinutes(5));
        _ca.Window = () => later;
        await using (Lead(1))
        {
            await Eventually.Holds(() => Renewal.SuggestedUnixMs != 0, "the time is replicated");
            Assert.That(_service.Describe().RenewsAt, Is.InRange(later.Start, later.End));

            // As after a revocation.
            _ca.Window = () => later with { Start = later.Start.AddDays(-9), End = later.End.AddDays(-9) };
            await UntilAsync(() => _service.Current!.Id != old, "it is renewed");
            await PassAsync(minutes: 5);
        }

        DateTimeOffset[] requests = [.. _ca.WindowRequests];
        Assert.That(requests[1] - requests[0], Is.GreaterThanOrEqualTo(later.RetryAfter!.Value));
        Assert.That(_ca.Orders, Has.Count.EqualTo(1));
    }

    [Test]
    public async Task A_failure_shows_on_every_voter_and_the_next_leader_respects_Retry_After()
    {
        Begin(age: TimeSpan.FromHours(120));
        _ca.Failures.Enqueue(new CertificateAuthorityException("Too busy.") { IsTransient = true, RetryAfter = TimeSpan.FromMinutes(20) });
        await using (Lead(1))
        {
            await Eventually.Holds(() => Renewal.Failures == 1, "the failure is replicated");
        }

        Assert.That(
            CertificatesV1.DescribeRenewal(_service.Describe()),
            Is.EqualTo(
                "\nRenewal has been failing since 2030-01-01 00:00 UTC: Failed to get a certificate for vpn.example.com: Too busy."
                    + "\nNext attempt: 2030-01-01 00:20 UTC."
            )
        );
        Verdict finding = DomainHealthFindings.Of(Fleet, Now.ToUnixTimeMilliseconds()).Single();
        Assert.That(
            (finding.Level, finding.Doing.Contains("Too busy.", StringComparison.Ordinal)),
            Is.EqualTo((VerdictLevel.Handled, true))
        );
        Assert.That(AlertsAt(Now), Is.Empty);
        Assert.That(AlertsAt(Now.AddHours(1)), Has.One.Contains("cannot be renewed").And.Contains("Too busy."));

        FleetData replaced = Fleet with
        {
            Secrets = Fleet.Secrets with { Secrets = Fleet.Secrets.Secrets.Add(SecretNames.DomainTls, new(ByteString.Empty, "root", 5)) },
        };
        Assert.That(DomainHealthFindings.Of(replaced, Now.ToUnixTimeMilliseconds()), Is.Empty, "a new certificate ends it at once");

        await using (Lead(2))
        {
            await UntilAsync(() => Renewal.Failures == 0, "the retry succeeds");
        }

        Assert.That(_ca.Orders.Last().Time - _ca.Orders.First().Time, Is.GreaterThanOrEqualTo(TimeSpan.FromMinutes(20)));
        Assert.That(_service.Describe().RenewalError, Is.Null);
    }

    [Test]
    public async Task A_fleet_with_an_unfinished_upgrade_backs_off_without_the_new_command()
    {
        _log.Send(FleetBuilder.AgreeBefore(Command.KindOneofCase.ReportDomainHealth));
        ulong entries = _log.LastIndex;
        _ca.Failures.Enqueue(new CertificateAuthorityException("CAA forbids it."));
        await using (Lead(1))
        {
            await UntilAsync(() => _service.Current is not null, "the retry succeeds");
        }

        Assert.That(_ca.Orders.Last().Time - _ca.Orders.First().Time, Is.GreaterThanOrEqualTo(TimeSpan.FromMinutes(15)));
        Assert.That(_log.LastIndex, Is.EqualTo(entries));
    }

    [Test]
    public async Task A_new_certificate_that_is_due_again_is_a_failure()
    {
        _ca.Names = ["vpn.example.com"];
        Begin(age: TimeSpan.Zero);
        await using (Lead(1))
        {
            await Eventually.Holds(() => Renewal.Failures == 1, "the failure is replicated");
            await PassAsync(minutes: 5);
        }

        Assert.That(_ca.Orders, Has.Count.EqualTo(1));
        Assert.That(AlertsAt(Now), Has.One.Contains("lacks a name"));
    }

    [Test]
    public async Task A_failed_request_for_the_window_is_logged_and_keeps_the_last_one()
    {
        Begin(age: TimeSpan.Zero);
        using var sink = new LogSink();
        var advisor = new RenewalAdvisor(_ca, _time, sink.CreateLogger<RenewalAdvisor>());
        _ca.Window = () => new RenewalWindow(Now.AddDays(1), Now.AddDays(2), RetryAfter: TimeSpan.FromDays(400));
        DateTimeOffset? first = await advisor.SuggestAsync(Directory, _service.Current, default);

        _ca.Window = () => throw new CertificateAuthorityException("Down.") { IsTransient = true };
        foreach (int minutes in (int[])[24 * 60, 1, 1, 1])
        {
            _time.Advance(TimeSpan.FromMinutes(minutes));
            Assert.That(await advisor.SuggestAsync(Directory, _service.Current, default), Is.Not.Null.And.EqualTo(first));
        }

        Assert.That(sink.Warnings.ToArray(), Has.Length.EqualTo(3).And.All.Contains("Down."), "after a day, then after 1 and 2 minutes");
    }

    [TestCase(nameof(DnsFailure.Transient), new[] { 1, 2, 4, 8, 16, 30, 30 })]
    [TestCase(nameof(DnsFailure.Unauthorized), new[] { 15, 30, 60, 120, 180, 180, 180 })]
    public void The_delay_doubles_up_to_a_limit(string failure, int[] minutes)
    {
        OperatorException error = OperatorException.Unavailable("Failed.", new DnsException(Enum.Parse<DnsFailure>(failure), "No."));
        CertificateRenewal renewal = CertificateRenewal.None;
        foreach (int expected in minutes)
        {
            renewal = RenewalBackoff.AfterFailure(renewal, error, FleetBuilder.Time);
            Assert.That(renewal.RetryUnixMs - FleetBuilder.Time, Is.EqualTo(expected * 60_000L));
        }

        Assert.That(RenewalBackoff.IsWaiting(renewal, FleetBuilder.Time), Is.True);
        Assert.That(RenewalBackoff.IsWaiting(renewal, FleetBuilder.Time - 86_400_000), Is.False, "a clock that was ahead delays nothing");
    }

    [TestCase(null, 60)]
    [TestCase(45, 45)]
    [TestCase(-1, 0.25)]
    [TestCase(89, 72)]
    public void A_suggested_day_is_bounded(int? suggested, double expected) =>
        Assert.That(
            new IssuedCertificate("id", [], Now, Now.AddDays(90)).RenewsAt(suggested is { } day ? Now.AddDays(day) : null),
            Is.EqualTo(Now.AddDays(expected))
        );

    [TestCase(160, 50, false)]
    [TestCase(160, 26, true)]
    [TestCase(90 * 24, 8 * 24, false)]
    [TestCase(90 * 24, 6 * 24, true)]
    public void The_expiry_alert_suits_the_lifetime(int lifetimeHours, int hoursLeft, bool isRaised) =>
        Assert.That(
            Alarms
                .Of(Fleet, ViewAt(Now), Now.AddHours(hoursLeft).ToUnixTimeMilliseconds(), lifetimeHours * 3_600_000L)
                .Any(alarm => alarm.Key == "certificate"),
            Is.EqualTo(isRaised)
        );

    [Test]
    public async Task The_admin_name_gets_a_certificate_of_its_own_with_a_backoff_and_renewals()
    {
        const string Admin = "office.example.com";
        Begin(age: TimeSpan.Zero);
        _log.Send(new Command { SetAdminName = new SetAdminName { Name = Admin } });
        Assert.That(_service.IsDue(CertificateRenewal.None), Is.False, "the exit nodes' certificate does not need the name");
        _ca.Names = [Admin];
        _ca.Failures.Enqueue(new CertificateAuthorityException("refused"));
        var raft = new FakeRaft(_log, 1);
        raft.Lead(term: 1);
        using var controller = new AdminCertificateController(
            raft,
            _log.State,
            _secrets,
            _service,
            _time,
            NullLogger<AdminCertificateController>.Instance
        );
        await controller.StartAsync(default);

        await UntilAsync(() => controller.Health.DegradedSince is not null, "the failure shows");
        await UntilAsync(() => controller.Health.Failures > 2, "the controller has run again");
        _time.Advance(TimeSpan.FromMinutes(15));
        await UntilAsync(() => _secrets.Read(SecretNames.AdminTls) is not null, "the certificate is stored");
        Assert.That(_ca.LastOrderedNames, Is.EqualTo([Admin]));
        Assert.That(_ca.Orders.Last().Time - _ca.Orders.First().Time, Is.GreaterThanOrEqualTo(TimeSpan.FromMinutes(15)));

        // A change of the names starts a pass at once.
        _secrets.Texts[SecretNames.AdminTls] = _ca.Create(Now - (ScriptedAuthority.Lifetime * 0.7));
        _log.Send(new Command { SetName = new SetName { Name = "vpn.example.org" } });
        await UntilAsync(() => _ca.Orders.Count == 3, "an old certificate is renewed");
        await controller.StopAsync(default);
    }

    private static NodeView ViewAt(DateTimeOffset time) =>
        new()
        {
            Name = "n1",
            Members = ImmutableSortedDictionary<ulong, string>.Empty,
            NowUnixMs = time.ToUnixTimeMilliseconds(),
            IsFresh = true,
        };

    private string[] AlertsAt(DateTimeOffset time) =>
        [.. Alarms.Of(Fleet, ViewAt(time), 0).Select(alarm => alarm.Text).Where(text => text.Contains("certif", StringComparison.Ordinal))];

    private string? Begin(TimeSpan age)
    {
        _log.Send(FleetBuilder.Agree());
        _secrets.Texts[SecretNames.DomainTls] = _ca.Create(Now - age);
        return _service.Current!.Id;
    }

    private RunningWork Lead(ulong node)
    {
        var raft = new FakeRaft(_log, node);
        raft.Lead(term: node);
        var advisor = new RenewalAdvisor(_ca, _time, NullLogger<RenewalAdvisor>.Instance);
        var proposer = new FleetProposer(raft, _time);
        NullLogger<CertificateController> logger = NullLogger<CertificateController>.Instance;
        return RunningWork.Start(new CertificateController(raft, _log.State, proposer, _secrets, _service, advisor, _time, logger));
    }

    private Task UntilAsync(Func<bool> condition, string expectation) => _time.AdvanceUntilAsync(() => condition() || Skip(), expectation);

    private Task PassAsync(int minutes)
    {
        DateTimeOffset end = Now.AddMinutes(minutes);
        return UntilAsync(() => Now >= end, "the time passes");
    }

    private bool Skip()
    {
        _time.Advance(TimeSpan.FromSeconds(10));
        return false;
    }
}
