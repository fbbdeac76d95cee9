using System.Net;
using System.Runtime.Versioning;
using NexaLoak.Orchestrator.Features.ControlChannel;
using NexaLoak.Orchestrator.Features.ControlChannel.Voter;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Impact;
using NexaLoak.Orchestrator.Features.Vpn.Keys;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Vpn.Keys;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Vpn.Rollouts;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn.Keys;

/// <summary>Which key each server runs, through rotations and seizures.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[UnsupportedOSPlatform("windows")]
public sealed class KeyRotationTests
{
    private static readonly RealityKey First = RealityKey.Generate();
    private static readonly RealityKey Second = RealityKey.Generate();
    private static readonly RealityKey Third = RealityKey.Generate();

    private readonly FakeLog _log = RolloutLog.Create(3);

    private FleetData Fleet => _log.State.View.Fleet;

    private string[] Running => [new KeyLog(_log).KeyOn("n1"), new KeyLog(_log).KeyOn("n2")];

    private IEnumerable<string> Alerts =>
        Alarms
            .Of(Fleet, RolloutLog.LeaderView)
            .Select(alarm => alarm.Text)
            .Where(text => text.Contains("reality", StringComparison.OrdinalIgnoreCase));

    [SetUp]
    public void Serve()
    {
        _log.Require(KeyLog.Set(First));
        _log.SetDocument(KeyLog.Template());
        _log.Require(new Command { ReportDocument = new ReportDocument { Version = 1 } });
    }

    [Test]
    public void A_rotation_that_was_rolled_back_with_a_bad_config_is_still_reported_after_the_config_is_corrected()
    {
        _log.Require(KeyLog.Set(Second));
        _log.SetDocument(KeyLog.Template() + " ");
        FleetData failed = VpnRevisions.RollBack(VpnRevisions.Dequeue(Fleet), "no handshake", nowUnixMs: 1);
        failed = failed with { VpnRollout = failed.VpnRollout with { QueuedDocument = Fleet.VpnRollout.QueuedDocument } };

        FleetData corrected = VpnRevisions.Commit(VpnRevisions.Dequeue(failed), nowUnixMs: 2);

        Assert.That(corrected.VpnRollout.Rollback?.Change, Is.EqualTo("the new secret reality_key"));
    }

    [Test]
    public void Links_come_with_a_warning_until_a_rotation_has_ended()
    {
        using var launcher = new ChildLauncher();
        var settings = new VpnSettings(443) { Engine = EngineKind.Xray };
        var site = new VpnSite("n2", IPAddress.Loopback, "", "", []) { Domain = "vpn.test" };
        var engines = new EngineShelf(settings, site, launcher, _log.State);
        var configurator = new VpnConfigurator(
            settings,
            site,
            launcher,
            engines,
            new CertificateFile(site, new FakeCertificate()),
            TimeProvider.System
        );
        var check = new ImpactCheck(settings, site, configurator, TimeProvider.System, new KeyLog(_log));
        var anna = new FleetUser
        {
            Name = "anna",
            Number = 1,
            Id = "id",
        };
        Assert.That(check.WarnOfRollout(Fleet, anna), Is.Null);

        RotateOnCanary();

        Assert.That(check.WarnOfRollout(Fleet, anna), Does.Contain("REALITY key changes"));
        Assert.That(check.WarnOfRollout(VpnRevisions.Commit(Fleet, nowUnixMs: 1), anna), Is.Null);
    }

    [Test]
    public void Setting_the_same_key_or_a_second_first_one_changes_nothing()
    {
        FleetSecrets before = Fleet.Secrets;
        _log.Require(KeyLog.Set(First));
        _log.Require(KeyLog.Set(Second, onlyIfAbsent: true));
        Assert.That(Fleet.Secrets, Is.SameAs(before));
    }

    [Test]
    public void During_a_rotation_each_server_and_its_links_have_the_same_key()
    {
        RotateOnCanary();

        using var launcher = new ChildLauncher();
        var site = new VpnSite("n2", IPAddress.Loopback, "/none", "/none", []);
        var settings = new VpnSettings(443);
        var configurator = new VpnConfigurator(
            settings,
            site,
            launcher,
            new EngineShelf(settings, site, launcher, _log.State),
            new CertificateFile(site, new FakeCertificate()),
            TimeProvider.System,
            secrets: new KeyLog(_log)
        );
        OperatorDocument template = OperatorDocument.Parse(Fleet.Vpn.Text, "test");
        string[] expected = [Second.PrivateKey, First.PrivateKey, First.PrivateKey];
        Assert.That(
            Fleet.Nodes.Values.Select(node => RealityKey.In(configurator.Fill(template, node, ["vpn.example.com"])).Single().PrivateKey),
            Is.EqualTo(expected)
        );
        Assert.That(Fleet.Nodes.Keys.Select(SentTo), Is.EqualTo(expected));

        Step(VpnRolloutAction.RollBack);
        Assert.That(Running, Is.All.EqualTo(First.PrivateKey));
    }

    [Test]
    public void Nothing_returns_to_a_compromised_key([Values] bool isRolledBack, [Values] bool isForced)
    {
        RotateOnCanary();
        if (isRolledBack)
        {
            Step(VpnRolloutAction.RollBack);
        }

        _log.Require(KeyLog.Seize("n3"));
        Assert.That(Alerts, Has.One.Contains("compromised server n3").And.One.Contains("'nexaloak vpn key rotate'"));
        Assert.That(Alerts, Has.None.Contains("secrets set"));

        _log.Require(KeyLog.Set(Third));
        Assert.That(Running, Is.All.EqualTo(Third.PrivateKey), "at once");
        Assert.That(Alerts, Is.Empty);
        Assert.That(SentTo("n3"), Is.Empty, "the seized server does not learn the new key");

        _log.SetDocument(KeyLog.Template() + " ");
        _log.Require(new Command { EndVpnRollout = new EndVpnRollout { IsForced = isForced } });
        Assert.That(_log.Send(KeyLog.Set(First)).Reason, Does.Contain("compromised server n3"));
        Assert.That(_log.Send(KeyLog.Set(Second)).Reason, Does.Contain("compromised server n3"));
        Assert.That(Running, Is.All.EqualTo(Third.PrivateKey));
        Assert.That(Fleet.Secrets.Secrets.Keys, Is.EqualTo([SecretNames.RealityKey]));
    }

    [Test]
    public void A_key_that_was_replaced_before_the_seizure_cannot_be_imported_again()
    {
        _log.Require(KeyLog.Set(Second));
        _log.Require(new Command { EndVpnRollout = new EndVpnRollout { IsForced = true } });
        _log.Require(KeyLog.Seize("n3"));

        Assert.That(_log.Send(KeyLog.Set(First)).Reason, Does.Contain("compromised server n3"));
    }

    [Test]
    public void A_new_key_is_not_sealed_with_a_state_key_that_a_seized_voter_has()
    {
        ReplaceStateKey("n1", "n3");
        _log.Require(KeyLog.Seize("n3"));
        Command rotate = KeyLog.Set(Second);
        rotate.SetRealityKey.KeyNumber = 1;
        Assert.That(_log.Send(rotate).Reason, Does.Contain("replacing its state key"));

        ReplaceStateKey("n1");
        Assert.That(RealityKeyCommands.SeizureOfStable(Fleet)?.Server, Is.EqualTo("n3"), "resealing does not clear the flag");
        rotate.SetRealityKey.KeyNumber = 2;
        _log.Require(rotate);
    }

    [Test]
    public void Servers_with_different_key_files_are_named()
    {
        ReportLocal(1, First);
        ReportLocal(2, First);
        ReportLocal(3, Second, version: 2);
        Assert.That(Alerts, Is.Empty, "another template may have other keys");

        ReportLocal(3, Second);
        Assert.That(RealityKeyFindings.Of(Fleet).Single().Doing, Does.EndWith("on n1 and n2; another on n3."));
        Assert.That(Alerts.Single(), Does.Contain("different REALITY keys").And.Contain("vpn key import"));

        ReportLocal(3, First);
        Assert.That(Alerts, Is.Empty);
    }

    [Test]
    public void The_key_file_of_a_seized_server_is_flagged_and_cannot_be_imported()
    {
        ReportLocal(1, Second);
        ReportLocal(3, Second);
        _log.Require(KeyLog.Seize("n3"));

        Assert.That(Alerts, Has.One.Contains("from a file"));
        Assert.That(_log.Send(KeyLog.Set(Second)).Reason, Does.Contain("compromised server n3"));
        Assert.That(RealityKeys.From(Fleet.RealityKeys.ToRecord()).Compromised, Is.EqualTo(Fleet.RealityKeys.Compromised));
    }

    private string SentTo(string server)
    {
        SessionNews news = new ExtractFeed(server, new FakeRaft(_log), new KeyLog(_log)).Next(_log.State.View)!;
        Assert.That(news.RealityKey, Is.EqualTo(SessionSecrets.Read(news)[SecretNames.RealityKey]), "earlier versions get the same");
        return news.RealityKey;
    }

    private void ReportLocal(int server, RealityKey key, ulong version = 1) =>
        _log.Require(
            new Command
            {
                ReportLocalKeys = new ReportLocalKeys { Version = version, Fingerprints = { key.Fingerprint } },
            },
            server
        );

    private void ReplaceStateKey(params string[] readers)
    {
        var replace = new ReplaceStateKey
        {
            Replaces = Fleet.Secrets.Version,
            Boxes = { readers.Select(reader => new KeyBoxRecord { Node = reader, Box = Google.Protobuf.ByteString.CopyFromUtf8("box") }) },
            Secrets = { Fleet.Secrets.Secrets.Select(secret => new SecretRecord { Name = secret.Key, Sealed = secret.Value.Sealed }) },
        };
        _log.Require(new Command { ReplaceStateKey = replace });
    }

    private void Step(VpnRolloutAction action, params string[] servers) =>
        _log.Require(
            new Command
            {
                StepVpnRollout = new StepVpnRollout
                {
                    Number = Fleet.VpnRollout.Number,
                    Action = action,
                    Servers = { servers },
                },
            }
        );

    private void RotateOnCanary()
    {
        _log.Require(KeyLog.Set(Second));
        Assert.That(VpnRevisions.HasQueued(Fleet));
        Step(VpnRolloutAction.Begin);
        Step(VpnRolloutAction.Select, "n1");
        _log.Require(
            new Command
            {
                ReportVpnStep = new ReportVpnStep { Number = 1, Phase = VpnStepPhase.Testing },
            }
        );
    }
}
