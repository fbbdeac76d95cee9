using Google.Protobuf;
using NexaLoak.Orchestrator.Features.Vpn.Rollouts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Dns;
using NexaLoak.Tests.Orchestrator.Certificates;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Dns;

/// <summary>The fleet's names are one list, and a name is given to users only when it works.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Parallelizable(ParallelScope.All)]
internal sealed class NameListTests : IAsyncDisposable
{
    private const string Old = ReconcilerHarness.Name;
    private const string New = "go.example.org";

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly ReconcilerHarness _harness = new();
    private readonly FakeSecrets _secrets = new();

    public NameListTests() => _harness.Log.AddHealthyNodes(3);

    private FleetData Fleet => _harness.Fleet;

    public ValueTask DisposeAsync() => _harness.DisposeAsync();

    [Test]
    public async Task A_new_primary_name_waits_for_the_certificate_and_the_old_one_stays()
    {
        Start();
        SetCertificate(Old);
        Accept(
            new Command
            {
                SetName = new SetName { Name = New, IsPrimary = true },
            }
        );
        await _harness.UntilAsync(() => _harness.At(New).Addresses.Count == 3, "the new name is published");
        await _harness.Time.AdvanceSlowlyAsync(Minute);
        Assert.That(Fleet.NamesInUse(""), Is.EqualTo([Old]));
        Verdict finding = NameFindings.Of(Fleet, FleetBuilder.Time + 120_000).Single();
        Assert.That((finding.Level, finding.Headline), Is.EqualTo((VerdictLevel.NeedsYou, $"{New} is not in use yet")));
        Assert.That(VpnRolloutOperations.ToResponse(Fleet, Fleet.Names.ChangedUnixMs).Change, Is.EqualTo(New), "'rollout --wait' waits");
        Assert.That(
            VpnRolloutText.Describe(VpnRolloutOperations.ToResponse(Fleet, FleetBuilder.Time + 120_000)),
            Does.StartWith($"No rollout is in progress. {New} is not in use yet.").And.Contain("secrets set")
        );

        SetCertificate(Old, New);
        await UntilInUseAsync(New, Old);
        Assert.That(NameFindings.Of(Fleet, FleetBuilder.Time), Is.Empty);
        Assert.That(Fleet.Names.Former.Keys, Is.EqualTo([Old]));
        Assert.That(Extract.For(Fleet, "n3").NamesInUse(Old), Is.EqualTo([New, Old]), "an exit node follows");

        _harness.Log.Send(FleetBuilder.Judge(3, NodeHealth.Crashed, ControlState.Unreachable));
        await _harness.UntilAsync(() => Fleet.Published.Count == 2 && _harness.Domain.Addresses.Count == 2, "both names lose the server");
    }

    [Test]
    public async Task A_name_that_cannot_be_published_is_not_given_to_users()
    {
        for (int i = 0; i < 1_000; i++)
        {
            _harness.At(New).ListFaults.Enqueue(new DomainFault(new DnsException(DnsFailure.NotFound, "No zone."), IsApplied: false));
        }

        Start();
        _harness.Log.Serve(New, 2);
        await _harness.Time.AdvanceSlowlyAsync(Minute);
        Assert.That((Fleet.Names.Primary, Fleet.Domain.Error), Is.EqualTo((New, "No zone.")));
        Assert.That(Fleet.NamesInUse(""), Is.EqualTo([Old]));
    }

    [Test]
    public async Task A_retired_name_does_not_return_with_a_file_that_still_has_it()
    {
        Start();
        Accept(new Command { SetName = new SetName { Name = New } });
        await UntilInUseAsync(Old, New);
        Assert.That(_harness.Log.Send(Retire(Old)).Reason, Does.Contain("is the primary name"));

        Accept(
            new Command
            {
                SetName = new SetName { Name = New, IsPrimary = true },
            }
        );
        await UntilInUseAsync(New, Old);
        Accept(Retire(Old));
        await UntilInUseAsync(New);
        await _harness.UntilAsync(() => !Fleet.Names.IsKnown(Old), "its records are deleted");

        _harness.Log.Send(FleetBuilder.Register(4), proposer: 4);
        _harness.Log.Serve(Old, 4);
        _harness.Log.Serve(Old, 1);
        Assert.That(Fleet.Names.Served, Is.EqualTo([New]));
        Assert.That(Fleet.Names.Primary, Is.EqualTo(New));
    }

    [Test]
    public async Task An_upgraded_fleet_keeps_the_name_of_its_leader_and_accepts_its_earlier_names()
    {
        _harness.Log.ServeWithoutPrimary(New, 3);
        _harness.Log.Serve(Old, 1);
        SetConfig("{}");
        Lead();
        await _harness.Time.AdvanceSlowlyAsync(Minute);
        Assert.That((Fleet.Names.Primary, Fleet.Vpn.Names.Count), Is.EqualTo(("", 0)), "older nodes would lose both");

        Accept(FleetBuilder.Agree());
        await UntilInUseAsync(Old, New);
        Assert.That(Fleet.Names.Former.Keys, Is.EqualTo([New]));
    }

    [Test]
    public async Task Names_are_rolled_out_like_a_config_and_a_rollback_is_not_repeated()
    {
        Start();
        Accept(new Command { ReportDocument = new ReportDocument { Version = 1 } });
        Accept(
            new Command
            {
                SetName = new SetName { Name = New, IsPrimary = true },
            }
        );
        await _harness.UntilAsync(() => Fleet.VpnRollout.QueuedDocument is not null, "the names are queued");
        Assert.That(Fleet.MainName(""), Is.EqualTo(Old));

        Step(VpnRolloutAction.Begin);
        Step(VpnRolloutAction.RollBack);
        await _harness.Time.AdvanceSlowlyAsync(Minute);
        Assert.That(
            (Fleet.VpnRollout.QueuedDocument, Fleet.VpnRollout.Rollback?.Change),
            Is.EqualTo(((object?)null, "the new list of DNS names"))
        );

        Accept(new Command { EndVpnRollout = new EndVpnRollout { IsForced = true } });
        SetConfig("{ }");
        Assert.That(Fleet.LatestDocument.Names, Is.EqualTo([New, Old]), "the next config keeps them");
    }

    [Test]
    public void A_certificate_that_only_the_site_uses_is_rolled_out_too()
    {
        _harness.Log.AgreeAndServe(Old, 3);
        SetCertificate(Old);
        SetConfig("""{ "target": "${site}" }""");
        Accept(new Command { ReportDocument = new ReportDocument { Version = 1 } });
        SetCertificate(Old, New);
        Assert.That(Fleet.Secrets.Secrets.Keys, Does.Contain($"{SecretNames.DomainTls}.queued"));
    }

    private static Command Retire(string name) => new() { RetireName = new RetireName { Name = name } };

    private void Start()
    {
        _harness.Log.AgreeAndServe(Old, 3);
        SetConfig("{}");
        Lead();
    }

    private void Lead()
    {
        FakeRaft raft = _harness.StartNode();
        _harness.StartNameRollout(raft, _secrets);
        raft.Lead(1);
    }

    private void Accept(Command command) => Assert.That(_harness.Log.Send(command).Reason, Is.Empty);

    private void Step(VpnRolloutAction action) =>
        Accept(
            new Command
            {
                StepVpnRollout = new StepVpnRollout { Number = Fleet.VpnRollout.Number, Action = action },
            }
        );

    private void SetConfig(string text) =>
        Accept(
            new Command
            {
                SetVpnConfiguration = new SetVpnConfiguration { Document = text, Replaces = Fleet.LatestDocument.Version },
            }
        );

    private void SetCertificate(params string[] names)
    {
        _secrets.Texts[SecretNames.DomainTls] = new ScriptedAuthority(_harness.Time) { Names = names }.Create(DateTimeOffset.UtcNow);
        var set = new SetSecret
        {
            Name = SecretNames.DomainTls,
            Sealed = ByteString.CopyFromUtf8("sealed"),
            KeyNumber = Fleet.Secrets.KeyNumber,
        };
        Accept(new Command { SetSecret = set });
    }

    private Task UntilInUseAsync(params string[] names) =>
        _harness.UntilAsync(() => Fleet.Vpn.Names.SequenceEqual(names), $"the servers accept {string.Join(", ", names)}");
}
