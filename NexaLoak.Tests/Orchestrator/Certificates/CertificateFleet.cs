using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features.Certificates;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Orchestrator.Certificates;

/// <summary>A fleet at vpn.example.com with an account at a scripted CA.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal abstract class CertificateFleet : IDisposable
{
    protected static readonly Uri Directory = new("https://ca.test/directory");

    protected CertificateFleet()
    {
        Ca = new ScriptedAuthority(Time);
        var self = new NodeDescription("c1", "n1", "vpn.example.com", "example.com", "", "", new Dictionary<NodeId, string>());
        Store = new CertificateStore(Secrets, Log.State, self);

        // The scripted CA sets no challenge.
        Service = new CertificateService(new CertificateIssuer(Ca, records: null!, new FakeZones()), Store, Secrets, Log.State, self, Time);
        Secrets.Texts[SecretNames.Acme] = CertificateAccount.Create(Directory, "").ToString();
    }

    protected ManualTimeProvider Time { get; } = new();

    protected FakeLog Log { get; } = new();

    protected FakeSecrets Secrets { get; } = new();

    protected ScriptedAuthority Ca { get; }

    protected CertificateStore Store { get; }

    protected CertificateService Service { get; }

    protected DateTimeOffset Now => Time.GetUtcNow();

    protected FleetData Fleet => Log.State.View.Fleet;

    public void Dispose() => Service.Dispose();

    protected CertificateController CreateController(ulong node)
    {
        var raft = new FakeRaft(Log, node);
        raft.Lead(term: node);
        var advisor = new RenewalAdvisor(Ca, Time, NullLogger<RenewalAdvisor>.Instance);
        NullLogger<CertificateController> logger = NullLogger<CertificateController>.Instance;
        return new CertificateController(raft, Log.State, new FleetProposer(raft, Time), Secrets, Service, Store, advisor, Time, logger);
    }

    protected RunningWork Lead(ulong node) => RunningWork.Start(CreateController(node));

    protected Task UntilAsync(Func<bool> condition, string expectation) => Time.AdvanceUntilAsync(() => condition() || Skip(), expectation);

    protected Task PassAsync(int minutes)
    {
        DateTimeOffset end = Now.AddMinutes(minutes);
        return UntilAsync(() => Now >= end, "the time passes");
    }

    private bool Skip()
    {
        Time.Advance(TimeSpan.FromSeconds(10));
        return false;
    }
}
