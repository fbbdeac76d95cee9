using System.Collections.Immutable;
using Google.Protobuf;
using NexaLoak.Orchestrator;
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

namespace NexaLoak.Tests.Orchestrator.Certificates;

/// <summary>When the leader renews the certificate, and what the fleet shows when that fails.</summary>
internal sealed class RenewalTests : CertificateFleet
{
    private IssuedCertificate? Current => Store.Find(Service.Wanted[0]);

    private CertificateRenewal Renewal => Fleet.DomainHealth.RenewalOf("vpn.example.com");

    [TestCase(false)]
    [TestCase(true)]
    public async Task Getting_a_certificate_keeps_the_account_key_unless_a_compromised_voter_had_it(bool isSeized)
    {
        Begin(age: TimeSpan.Zero);
        Log.AddHealthyNodes(2);
        Log.Send(
            new Command
            {
                SetSecret = new SetSecret { Name = SecretNames.Acme, Sealed = ByteString.CopyFromUtf8("sealed") },
            }
        );
        Log.Send(
            new Command
            {
                RemoveNode = new RemoveNode { Name = "n2", IsSeized = isSeized },
            }
        );
        string key = Service.Account!.Key;

        await Service.BeginAsync(Directory, "", "root", CancellationToken.None);

        Assert.That(Service.Account!.Key != key, Is.EqualTo(isSeized));
    }

    [Test]
    public async Task A_certificate_that_expired_years_ago_is_renewed_as_after_the_restore_of_an_old_backup()
    {
        Begin(age: TimeSpan.FromDays(4_018));

        await using RunningWork leader = Lead(1);
        await UntilAsync(() => Current!.NotAfter > Now, "it is renewed");
    }

    [Test]
    public async Task A_short_lived_certificate_is_renewed_once_at_two_thirds_of_its_lifetime()
    {
        DateTimeOffset due = Now.AddMinutes(5);
        string? old = Begin(age: (ScriptedAuthority.Lifetime * 2 / 3) - TimeSpan.FromMinutes(5));
        Assert.That(CertificatesV1.DescribeRenewal(Service.Describe()), Is.EqualTo("\nNext renewal: 2030-01-01 00:05 UTC."));
        Assert.That(
            CertificatesV1.DescribeRenewal(Service.Describe() with { RenewedBy = null, RenewsAt = null }),
            Does.Contain("does not renew")
        );

        await using (Lead(1))
        {
            await UntilAsync(() => Current!.Id != old, "it is renewed");
            await PassAsync(minutes: 5);
        }

        Assert.That(Ca.Orders.Single().Time, Is.GreaterThanOrEqualTo(due));
        Assert.That(Ca.Orders.Single().Replaces, Is.EqualTo(old));
        Assert.That(Fleet.DomainHealth, Is.EqualTo(DomainHealth.None));
    }

    [Test]
    public async Task The_window_of_the_CA_decides_and_a_window_in_the_past_causes_one_renewal()
    {
        string? old = Begin(age: TimeSpan.FromDays(1));
        var later = new RenewalWindow(Now.AddDays(1), Now.AddDays(2), RetryAfter: TimeSpan.FromMinutes(5));
        Ca.Window = () => later;
        await using (Lead(1))
        {
            await Eventually.Holds(() => Renewal.SuggestedUnixMs != 0, "the time is replicated");
            Assert.That(Service.Describe().RenewsAt, Is.InRange(later.Start, later.End));

            // As after a revocation.
            Ca.Window = () => later with { Start = later.Start.AddDays(-9), End = later.End.AddDays(-9) };
            await UntilAsync(() => Current!.Id != old, "it is renewed");
            await PassAsync(minutes: 5);
        }

        DateTimeOffset[] requests = [.. Ca.WindowRequests];
        Assert.That(requests[1] - requests[0], Is.GreaterThanOrEqualTo(later.RetryAfter!.Value));
        Assert.That(Ca.Orders, Has.Count.EqualTo(1));
    }

    [Test]
    public async Task A_failure_shows_on_every_voter_and_the_next_leader_respects_Retry_After()
    {
        Begin(age: TimeSpan.FromHours(120));
        Ca.Failures.Enqueue(new CertificateAuthorityException("Too busy.") { IsTransient = true, RetryAfter = TimeSpan.FromMinutes(20) });
        await using (Lead(1))
        {
            await Eventually.Holds(() => Renewal.Failures == 1, "the failure is replicated");
        }

        Assert.That(
            CertificatesV1.DescribeRenewal(Service.Describe()),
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

        Assert.That(Ca.Orders.Last().Time - Ca.Orders.First().Time, Is.GreaterThanOrEqualTo(TimeSpan.FromMinutes(20)));
        Assert.That(Service.Describe().RenewalError, Is.Null);
    }

    [Test]
    public async Task A_fleet_with_an_unfinished_upgrade_backs_off_without_the_new_command()
    {
        Log.Send(FleetBuilder.AgreeBefore(Command.KindOneofCase.ReportDomainHealth));
        ulong entries = Log.LastIndex;
        Ca.Failures.Enqueue(new CertificateAuthorityException("CAA forbids it."));
        await using (Lead(1))
        {
            await UntilAsync(() => Current is not null, "the retry succeeds");
        }

        Assert.That(Ca.Orders.Last().Time - Ca.Orders.First().Time, Is.GreaterThanOrEqualTo(TimeSpan.FromMinutes(15)));
        Assert.That(Log.LastIndex, Is.EqualTo(entries));
    }

    [Test]
    public async Task Before_separate_certificates_a_failure_is_replicated_as_older_nodes_expect_it()
    {
        Log.Send(FleetBuilder.AgreeBefore(Command.KindOneofCase.ReportRenewals));
        Ca.Failures.Enqueue(new CertificateAuthorityException("Too many.") { RetryAfter = TimeSpan.FromDays(7) });
        await using (Lead(1))
        {
            await Eventually.Holds(() => Fleet.DomainHealth.Renewal.Failures == 1, "the failure is replicated");
        }

        await using (Lead(2))
        {
            await PassAsync(minutes: 5);
        }

        Assert.That(Ca.Orders, Has.Count.EqualTo(1));
        Assert.That(AlertsAt(Now), Has.One.Contains("Too many."));
    }

    [Test]
    public async Task A_new_certificate_that_lacks_a_name_is_a_failure()
    {
        Ca.Names = ["vpn.example.com"];
        Begin(age: TimeSpan.Zero);
        await using (Lead(1))
        {
            await Eventually.Holds(() => Renewal.Failures == 1, "the failure is replicated");
            await PassAsync(minutes: 5);
        }

        Assert.That(Ca.Orders, Has.Count.EqualTo(1));
        Assert.That(AlertsAt(Now), Has.One.Contains("lacks a name"));
    }

    [Test]
    public async Task A_failed_request_for_the_window_is_logged_and_keeps_the_last_one()
    {
        Begin(age: TimeSpan.Zero);
        using var sink = new LogSink();
        var advisor = new RenewalAdvisor(Ca, Time, sink.CreateLogger<RenewalAdvisor>());
        Ca.Window = () => new RenewalWindow(Now.AddDays(1), Now.AddDays(2), RetryAfter: TimeSpan.FromDays(400));
        DateTimeOffset? first = await advisor.SuggestAsync(Directory, Current, default);

        Ca.Window = () => throw new CertificateAuthorityException("Down.") { IsTransient = true };
        foreach (int minutes in (int[])[24 * 60, 1, 1, 1])
        {
            Time.Advance(TimeSpan.FromMinutes(minutes));
            Assert.That(await advisor.SuggestAsync(Directory, Current, default), Is.Not.Null.And.EqualTo(first));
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
    public void The_expiry_alert_suits_the_lifetime(int lifetimeHours, int hoursLeft, bool isRaised)
    {
        long end = Now.AddHours(hoursLeft).ToUnixTimeMilliseconds();
        var served = new ServedCertificate(CertificateOrigin.Domain, ["vpn.example.com"], end, lifetimeHours * 3_600_000L);

        Assert.That(
            Alarms.Of(Fleet, ViewAt(Now) with { Certificates = [served] }).Any(alarm => alarm.Key == "certificate"),
            Is.EqualTo(isRaised)
        );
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
        [.. Alarms.Of(Fleet, ViewAt(time)).Select(alarm => alarm.Text).Where(text => text.Contains("certif", StringComparison.Ordinal))];

    private string? Begin(TimeSpan age)
    {
        Log.Send(FleetBuilder.Agree());
        Secrets.Texts[SecretNames.DomainTls] = Ca.Create(Now - age);
        return Current?.Id;
    }
}
