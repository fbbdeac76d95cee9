using System.Collections.Immutable;
using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Dns;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Dns;

/// <summary>AAAA records in a fleet of two servers, of which n2 has an IPv6 address.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class AaaaRecordTests
{
    private const string First = "10.0.0.1";
    private const string Second = "10.0.0.2";
    private const string Ipv6 = "2001:db8::2";

    private static readonly RecordOwner Owner = new(ReconcilerHarness.Cluster, "n2", 1);

    private static Command Crash => FleetBuilder.Judge(2, NodeHealth.Crashed, ControlState.Unreachable);

    private static Command Ban =>
        new()
        {
            SettleBan = new SettleBan { Name = "n2", IsBanned = true },
        };

    [Test]
    public async Task A_new_leader_removes_the_records_of_crashed_and_removed_servers([Values] bool isUpgrading)
    {
        await using ReconcilerHarness dns = Create(isUpgrading);
        dns.Domain.Add(Ipv6, Owner);
        dns.Domain.Add("2001:db8::9", Owner with { Node = "removed", Term = 99 });
        dns.Log.Send(Crash);
        dns.StartNode().Lead(2);

        await dns.UntilPublishedAsync(1);
        Assert.That(dns.Fleet.Operations, Has.Count.EqualTo(isUpgrading ? 1 : 3));
    }

    [Test]
    public async Task A_refused_record_is_reported_and_holds_up_no_other_change([Values] bool isUpgrading)
    {
        await using ReconcilerHarness dns = Create(isUpgrading);
        dns.Domain.WriteFaults.Enqueue(new DomainFault(new DnsException(DnsFailure.Quota, "The zone is full."), IsApplied: false));
        dns.StartNode().Lead(1);
        await Eventually.Holds(() => dns.Fleet.Domain.Error == "The zone is full.", "the error is replicated");

        dns.Log.Send(FleetBuilder.JudgeService(1, isDown: true));
        await Eventually.Holds(() => !dns.Domain.Addresses.Contains(First), "n1 leaves without a retry delay");
        await dns.UntilAsync(() => dns.Domain.Addresses.Contains(Ipv6) && dns.Fleet.Domain.Error.Length == 0, "the retry succeeds");
        Assert.That(dns.Fleet.Published.Keys, Is.EqualTo([Second]));
    }

    [Test]
    public async Task An_operators_record_stays_until_it_is_adopted()
    {
        await using ReconcilerHarness dns = Create(isUpgrading: true);
        DomainRecord manual = dns.Domain.Add(Ipv6, owner: null);
        dns.Domain.Add("2001:db8::99", owner: null);
        dns.Log.Send(Crash);
        dns.StartNode().Lead(1);
        await dns.UntilAsync(() => dns.Fleet.Domain.ListedUnixMs > 0, "the name is reconciled");
        dns.Log.Send(FleetBuilder.Agree());
        await dns.UntilAsync(() => dns.Fleet.Names.Found.Count == 1, "the record is found");
        Assert.That(Headline(dns), Does.Contain("DNS records point to n2"));

        dns.Log.Send(new Command { AdoptRecords = new AdoptRecords { RecordIds = { manual.Id } } });
        await dns.UntilAsync(() => dns.Domain.Addresses.SequenceEqual([First, "2001:db8::99"]), "only the adopted record leaves");
    }

    [Test]
    public async Task A_banned_server_keeps_its_record_but_that_replaces_no_A_record()
    {
        await using ReconcilerHarness dns = Create();
        dns.Log.Send(Ban);
        Assert.That(Plan(dns, First, Second), Is.EqualTo([First, Ipv6]));
        dns.Log.Send(FleetBuilder.JudgeService(1, isDown: true));
        Assert.That(Plan(dns, First, Ipv6), Is.EqualTo([First, Ipv6]));
    }

    [Test]
    public async Task The_CDN_name_has_no_record()
    {
        await using ReconcilerHarness dns = Create();
        dns.Log.Send(new Command { ProxyName = new ProxyName { Name = ReconcilerHarness.Name } });
        Assert.That(Plan(dns, Ipv6), Is.EqualTo([First, Second]));
    }

    [Test]
    public async Task Another_server_with_IPv6_must_reach_the_address()
    {
        await using ReconcilerHarness dns = Create();
        dns.Log.Send(new Command { AnnounceIpv6 = new AnnounceIpv6 { Address = "2001:db8::1" } });
        dns.Log.Send(FleetBuilder.Observe(2, isUp: true));
        Assert.That(Plan(dns), Does.Not.Contain(Ipv6), "an untested address gets no record");
        Assert.That(Plan(dns, Ipv6), Does.Contain(Ipv6), "but keeps one");

        Report(isUp: false);
        Assert.That(Plan(dns, Ipv6), Does.Not.Contain(Ipv6).And.Contain(Second));
        Assert.That(Headline(dns), Does.Contain("n2 cannot be reached over IPv6"));
        Report(isUp: true);
        Assert.That(Plan(dns), Does.Contain(Ipv6));

        void Report(bool isUp) =>
            dns.Log.Send(
                new Command
                {
                    ReportIpv6 = new()
                    {
                        Observations =
                        {
                            new Ipv6Observation { Address = Ipv6, IsUp = isUp },
                        },
                    },
                }
            );
    }

    private static ReconcilerHarness Create(bool isUpgrading = false)
    {
        var dns = new ReconcilerHarness();
        dns.Log.AddHealthyNodes(2);
        dns.Log.Send(isUpgrading ? FleetBuilder.AgreeBefore(Command.KindOneofCase.ReportIpv6) : FleetBuilder.Agree());
        dns.Log.Send(new Command { AnnounceIpv6 = new AnnounceIpv6 { Address = Ipv6 } }, proposer: 2);
        dns.Publish(2);
        return dns;
    }

    private static string[] Plan(ReconcilerHarness dns, params string[] published)
    {
        var content = new DomainContent(Owner.Cluster, 60, published.Select(address => new DomainRecord(address, address, Owner, 60)));
        DomainPlan plan = DomainPlanner.Plan(dns.Fleet, content, new(Owner.Cluster, ReconcilerHarness.Name, 1, [], FleetBuilder.Time));
        return [.. plan.Changes.Aggregate(content, (before, change) => before.After(change, 1)).Owned.Select(record => record.Address)];
    }

    private static string Headline(ReconcilerHarness dns)
    {
        var view = new NodeView
        {
            Name = "n1",
            Members = ImmutableSortedDictionary<ulong, string>.Empty,
            NowUnixMs = FleetBuilder.Time,
        };
        return string.Join("; ", DomainFindings.Of(dns.Fleet, view, ServerReview.Fresh(dns.Fleet, view)).Select(one => one.Headline));
    }
}
