using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Fleet.Membership.Leadership;
using NexaLoak.Orchestrator.Providers.Dns;
using NexaLoak.Tests.Orchestrator.Dns;
using NexaLoak.Tests.Orchestrator.Provisioning;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Membership.Leadership;

/// <summary>The DNS and cloud features report their failures, and can be probed.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class ProviderProbeTests
{
    [TestCase(DnsFailure.Transient, true)]
    [TestCase(DnsFailure.Unauthorized, true)]
    [TestCase(DnsFailure.RateLimited, false)]
    public async Task A_DNS_failure_counts_unless_it_is_the_same_for_every_voter(DnsFailure failure, bool counts)
    {
        var fault = new DomainFault(new DnsException(failure, "refused"), IsApplied: false);
        await using var harness = new ReconcilerHarness();
        harness.Domain.ListFaults.Enqueue(fault);
        FakeRaft raft = harness.StartNode();
        raft.Lead(1);
        await harness.UntilAsync(() => harness.Domain.Lists > 1, "the reconciler has retried");
        Assert.That(harness.Errors.Take().Contains(ProviderCheck.Dns), Is.EqualTo(counts));

        var domain = new ScriptedDomain(ReconcilerHarness.Name);
        var domains = new ScriptedDomains(new([KeyValuePair.Create(domain.Name, domain)]), domain.Name);
        var probe = new DnsProbe(domains, raft, harness.Log.State, new ReconcilerOptions { Cluster = "c1" }, harness.Time);
        domain.ListFaults.Enqueue(fault);
        Assert.That(await probe.CheckAsync(ProviderCheck.Dns, default), Is.EqualTo(counts ? "refused" : ""));
        Assert.That(await probe.CheckAsync(ProviderCheck.Dns, default), Is.Empty);
    }

    [TestCase(CloudFault.LosesList)]
    [TestCase(CloudFault.LosesPrice)]
    [TestCase(CloudFault.LosesOrder)]
    public async Task A_failed_call_to_a_cloud_is_reported(CloudFault fault)
    {
        await using var fleet = new RentingFleet();
        fleet.Cloud.Fault = fault;
        fleet.Start();
        fleet.Crash(3);
        await fleet.UntilAsync(() => fleet.Errors.Take().Contains(ProviderCheck.Cloud("one")), "the failure is reported");
    }

    [Test]
    public async Task A_cloud_is_probed_by_listing_its_servers()
    {
        await using var fleet = new RentingFleet();
        fleet.Start();
        fleet.Log.Leader!.Show(Raft.Core.Consensus.Role.Follower, fleet.Term);
        string provider = fleet.Probe.Providers.Single();

        fleet.Cloud.Fault = CloudFault.LosesList;
        Assert.That(await fleet.Probe.CheckAsync(provider, default), Is.EqualTo("no answer"));
        Assert.That(await fleet.Probe.CheckAsync(provider, default), Is.Empty);
    }
}
