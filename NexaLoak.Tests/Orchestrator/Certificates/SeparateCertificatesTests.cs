using Google.Protobuf;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Compatibility.ApiV1;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Certificates;
using NexaLoak.Orchestrator.Features.Secrets;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Certificates;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Vpn.Rollouts;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Certificates;

/// <summary>Which certificates the fleet orders and keeps for its names.</summary>
internal sealed class SeparateCertificatesTests : CertificateFleet
{
    private const string Primary = "vpn.example.com";
    private const string Standby = "go.example.org";
    private const string Admin = "office.example.com";
    private const string OfPrimary = $"{Primary} *.{Primary}";
    private const string OfStandby = $"{Standby} *.{Standby}";
    private const string Shared = $"{OfPrimary} {OfStandby}";

    private string[] Stored => [.. Store.Read(SecretNames.DomainTls).Select(one => string.Join(' ', one.Names))];

    private string[] Ordered => [.. Ca.Orders.Select(order => order.Names)];

    [Test]
    public async Task Each_name_gets_its_own_unless_it_is_a_country_or_CDN_name_below_a_wildcard()
    {
        Begin(Standby, "example.net", "www.example.net");
        Log.Require(new Command { ProxyName = new ProxyName { Name = "cdn.example.com" } });
        AddCountry("de", $"de.{Primary}");
        AddCountry("fr", "paris.example.com");
        Log.Require(new Command { SetAdminName = new SetAdminName { Name = Admin } });

        await using RunningWork leader = Lead(1);
        await UntilAsync(() => Secrets.Read(SecretNames.AdminTls) is not null, "the last one is stored");
        await PassAsync(minutes: 5);

        string[] names = [Primary, Standby, "example.net", "www.example.net", "cdn.example.com", "paris.example.com"];
        Assert.That(Stored, Is.EquivalentTo(names.Select(name => $"{name} *.{name}")));
        Assert.That(Ordered, Is.EquivalentTo(Stored.Append("*.example.com")));
        Assert.That(DomainCertificates.Covers(Secrets.Read(SecretNames.DomainTls)!, Admin), Is.False, "exit nodes get this secret");
    }

    [Test]
    public async Task A_shared_certificate_stays_until_the_upgrade_is_finished_and_its_last_name_has_its_own()
    {
        BeginUpgrading(Standby);
        string old = Have(TimeSpan.Zero, Shared);
        Ca.Refused[Standby] = new CertificateAuthorityException("CAA forbids it.");
        await using RunningWork leader = Lead(1);
        await PassAsync(minutes: 5);
        Assert.That((Secrets.Read(SecretNames.DomainTls), Ordered.Length), Is.EqualTo((old, 0)));

        Log.Require(FleetBuilder.Agree());
        await UntilAsync(() => Fleet.DomainHealth.RenewalOf(Standby).Failures > 0, "the standby name fails");
        Assert.That(Stored, Is.EqualTo([OfPrimary, Shared]));

        Ca.Refused.Clear();
        await UntilAsync(() => Fleet.DomainHealth == DomainHealth.None, "the retry succeeds");
        Assert.That(Stored, Is.EqualTo([OfPrimary, OfStandby]));
    }

    [Test]
    public async Task Until_then_the_fleet_stores_one_certificate_and_orders_no_name_beside_its_wildcard()
    {
        BeginUpgrading("example.com", Standby);
        Have(TimeSpan.Zero, OfPrimary);

        await using RunningWork leader = Lead(1);
        await UntilAsync(() => Stored is not [OfPrimary], "it is replaced");
        await PassAsync(minutes: 5);

        Assert.That(Ordered, Is.EqualTo([$"*.{Primary} example.com *.example.com {OfStandby}"]).And.EqualTo(Stored));
        Assert.That(CertificateBundle.CountKeys(Secrets.Read(SecretNames.DomainTls)!), Is.EqualTo(1));
    }

    [Test]
    public async Task A_name_that_fails_delays_no_other_and_its_Retry_After_outlasts_their_renewal_and_the_leader()
    {
        Begin(Standby);
        Have((ScriptedAuthority.Lifetime * 2 / 3) - TimeSpan.FromMinutes(5), OfPrimary);
        Ca.Refused[Standby] = new CertificateAuthorityException("Too many.") { IsTransient = true, RetryAfter = TimeSpan.FromDays(7) };
        await using (Lead(1))
        {
            await UntilAsync(() => Ordered.Contains(OfPrimary), "the primary name is renewed");
            await PassAsync(minutes: 5);
        }

        await using (Lead(2))
        {
            await PassAsync(minutes: 5);
        }

        Assert.That(Ordered, Is.EquivalentTo([OfStandby, OfPrimary]));
        Assert.That(Service.Describe().RenewalError, Is.EqualTo($"Failed to get a certificate for {Standby}: Too many."));
        Assert.That(
            FleetSnapshotCodec.Decode(FleetSnapshotCodec.Encode(Log.State.View)).Fleet.DomainHealth.Renewals.Keys,
            Is.EqualTo([Standby])
        );
        Assert.That(Extract.For(Fleet, "n1").DomainHealth, Is.EqualTo(DomainHealth.None), "the records may name the admin name");
    }

    [Test]
    public async Task The_status_names_every_name_that_fails()
    {
        Begin(Standby);
        Have(TimeSpan.FromHours(120), OfPrimary);
        Ca.Refused[Primary] = new CertificateAuthorityException("Busy.") { IsTransient = true };
        Ca.Refused[Standby] = new CertificateAuthorityException("No zone.");

        await using RunningWork leader = Lead(1);
        await UntilAsync(() => Fleet.DomainHealth.Renewals.Count == 2, "both fail");

        Assert.That(DomainHealthFindings.Of(Fleet, Now.ToUnixTimeMilliseconds()).Single().Level, Is.EqualTo(VerdictLevel.NeedsYou));
        Assert.That(Service.Describe().RenewalError, Does.Contain($"{Primary}: Busy.").And.Contain($"{Standby}: No zone."));
    }

    [Test]
    public async Task That_of_a_retired_name_is_removed_without_an_order()
    {
        Begin(Standby);
        Have(TimeSpan.Zero, OfPrimary, OfStandby);
        Log.Require(new Command { RetireName = new RetireName { Name = Standby } });
        FleetData accepting = Fleet with { Vpn = Fleet.Vpn with { Version = 1, Names = [Primary, Standby] } };
        Assert.That(CertificatePlanner.Keep(accepting, Primary, Store.Read(SecretNames.DomainTls)), Has.Length.EqualTo(2));

        await using RunningWork leader = Lead(1);
        await UntilAsync(() => Stored is [OfPrimary], "it is removed");

        Assert.That(Ordered, Is.Empty);
    }

    [Test]
    public async Task Without_an_account_the_operators_certificates_stay_and_a_missing_admin_certificate_shows()
    {
        Begin(Standby);
        Log.Require(new Command { SetAdminName = new SetAdminName { Name = Admin } });
        string own = Have(TimeSpan.Zero, Shared, "unused.example.net");
        await Service.StopRenewalAsync("root", default);
        using CertificateController controller = CreateController(1);

        await controller.StartAsync(default);
        await UntilAsync(() => controller.Health.DegradedSince is not null, "the missing certificate shows");
        Secrets.Texts[SecretNames.AdminTls] = Ca.CreateWithKey(Now.AddDays(30), Admin);
        await UntilAsync(() => controller.Health.DegradedSince is null, "that ends");
        await controller.StopAsync(default);

        Assert.That((Secrets.Read(SecretNames.DomainTls), Ordered.Length), Is.EqualTo((own, 0)));
    }

    [TestCase(Admin, "*.example.com", true)]
    [TestCase(Admin, "*.example.com", false)]
    [TestCase("example.net", "example.net", true)]
    public async Task The_admin_name_is_ordered_as_a_wildcard_with_a_backoff_and_renewals(string admin, string order, bool isFinished)
    {
        BeginUpgrading();
        Log.Require(isFinished ? FleetBuilder.Agree() : FleetBuilder.AgreeBefore(Command.KindOneofCase.ReportRenewals));
        Have(TimeSpan.Zero, OfPrimary);
        Log.Require(new Command { SetAdminName = new SetAdminName { Name = admin } });
        Ca.Refused[order] = new CertificateAuthorityException("Refused.");
        using CertificateController controller = CreateController(1);
        await controller.StartAsync(default);

        await UntilAsync(
            () => isFinished ? Service.Describe().RenewalError is not null : controller.Health.DegradedSince is not null,
            "it shows"
        );
        Ca.Refused.Clear();
        await UntilAsync(() => Secrets.Read(SecretNames.AdminTls) is not null, "the certificate is stored");
        Assert.That(Ca.Orders.Last().Time - Ca.Orders.First().Time, Is.GreaterThanOrEqualTo(TimeSpan.FromMinutes(15)));

        Secrets.Texts[SecretNames.AdminTls] = Ca.CreateWithKey(Now - (ScriptedAuthority.Lifetime * 0.7), admin);
        await UntilAsync(() => Store.Read(SecretNames.AdminTls)[0].NotBefore > Now.AddDays(-1), "an old certificate is renewed");
        await controller.StopAsync(default);
        Assert.That(Ordered, Is.All.EqualTo(order));
    }

    [Test]
    public async Task The_command_reports_a_name_that_fails_and_never_leaves_only_the_standby_certificate()
    {
        Begin(Standby);
        Ca.Refused[Primary] = new CertificateAuthorityException("No zone.");
        Assert.That(() => Service.BeginAsync(Directory, "", "root", default), Throws.TypeOf<OperatorException>());
        Assert.That(Ordered, Is.EqualTo([OfPrimary]));

        Have(TimeSpan.FromDays(1), OfPrimary);
        DomainCertificateResponse response = await Service.BeginAsync(Directory, "", "root", default);

        Assert.That(response.RenewalError, Is.EqualTo($"Failed to get a certificate for {Primary}: No zone."));
        Assert.That(
            CertificatesV1.Describe(response),
            Is.EqualTo(
                $"The certificate for {Primary} and *.{Primary} is valid until 2030-01-06 16:00 UTC.\n"
                    + $"The certificate for {Standby} and *.{Standby} is valid until 2030-01-07 16:00 UTC.\nThey are renewed by ca.test."
            )
        );
    }

    [Test]
    public async Task After_a_seizure_each_key_is_replaced_once_even_if_another_cannot_be()
    {
        Begin(Standby);
        Replicate(Have(TimeSpan.Zero, OfPrimary, OfStandby));
        Log.Require(
            new Command
            {
                RemoveNode = new RemoveNode { Name = "n2", IsSeized = true },
            }
        );
        Ca.Refused[Standby] = new CertificateAuthorityException("No zone.");
        Assert.That(Due(), Is.EqualTo([Primary, Standby]));

        await Service.RenewAsync(Service.Account!, _ => true, default);
        Replicate(Secrets.Read(SecretNames.DomainTls)!);

        Assert.That(Due(), Is.EqualTo([Standby]));

        IEnumerable<string> Due() => Service.Wanted.Where(one => Service.IsDue(one, CertificateRenewal.None)).Select(one => one.Name);
    }

    [Test]
    public async Task A_name_that_would_overfill_the_secret_is_refused_before_its_order()
    {
        Begin();
        foreach (int number in Enumerable.Range(0, 30))
        {
            AddCountry($"{(char)('a' + (number / 26))}{(char)('a' + (number % 26))}", $"c{number}.example.com");
        }

        Ca.PaddingBytes = 1_200;
        DomainCertificateResponse response = await Service.BeginAsync(Directory, "", "root", default);

        Assert.That(response.RenewalError, Does.StartWith("The fleet has no room for a certificate for c"));
        Assert.That(Ordered, Is.EqualTo(Stored).And.Length.GreaterThan(FleetLimits.ServedNames));
        Assert.That(Secrets.Read(SecretNames.DomainTls), Has.Length.LessThan(FleetLimits.SecretBytes));
    }

    private void Begin(params string[] standbys)
    {
        BeginUpgrading(standbys);
        Log.Require(FleetBuilder.Agree());
    }

    private void BeginUpgrading(params string[] standbys)
    {
        Log.Require(FleetBuilder.AgreeBefore(Command.KindOneofCase.ReportRenewals));
        Log.AddHealthyNodes(2);
        Log.Serve(Primary, 1);
        Array.ForEach(standbys, name => Log.Require(new Command { SetName = new SetName { Name = name } }));
    }

    private void AddCountry(string country, string name) =>
        Log.Require(
            new Command
            {
                PatchPool = new PatchPool { Country = country, Name = name },
            }
        );

    private string Have(TimeSpan age, params string[] certificates) =>
        Secrets.Texts[SecretNames.DomainTls] = string.Concat(certificates.Select(names => Ca.CreateWithKey(Now - age, names.Split(' '))));

    private void Replicate(string bundle)
    {
        var set = new SetSecret { Name = SecretNames.DomainTls, Sealed = ByteString.CopyFromUtf8(bundle) };
        var values = new SecretValues { Name = set.Name, Current = SecretFingerprints.Of(set.Name, bundle) };
        Log.Require(new Command { SetSecret = set, SecretValues = values });
    }
}
