using Google.Protobuf;
using NexaLoak.Orchestrator.Features.Bans.Connections;
using NexaLoak.Orchestrator.Features.Provisioning;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Provisioning;

/// <summary>How the fleet learns how much its servers have to do, and what it makes of it.</summary>
public sealed class LoadTests
{
    private const int Minute = 60_000;
    private static readonly ScaleRules Rules = new(Least: 1, Most: 4, Megabits: 100);

    [Test]
    public void The_loop_and_the_head_of_the_table_are_not_counted()
    {
        string[] table =
        [
            "Inter-|   Receive                                                |  Transmit",
            " face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs drop fifo colls carrier compressed",
            "    lo: 99999      10    0    0    0     0          0         0    99999      10    0    0    0     0       0          0",
            "  eth0: 1000       10    0    0    0     0          0         0     2000      10    0    0    0     0       0          0",
            "  eth1:30000       10    0    0    0     0          0         0        4      10    0    0    0     0       0          0",
        ];
        Assert.That(LoadReporter.Count(table), Is.EqualTo((31_000L, 2_004L)));
        Assert.That(LoadReporter.CountConnections(["sockets: used 300", "TCP: inuse 41 orphan 0 tw 0 alloc 50 mem 2", "UDP: inuse 3 mem 1"]), Is.EqualTo(41));
    }

    [TestCase(50u, 95u, 6, true, TestName = "One_server_at_its_limit_for_some_minutes_is_reason_enough")]
    [TestCase(75u, 75u, 6, true, TestName = "So_are_all_with_much_to_do")]
    [TestCase(75u, 75u, 4, false, TestName = "A_moments_load_is_not")]
    [TestCase(60u, 60u, 90, false, TestName = "Nor_is_usual_work")]
    public void A_server_is_rented_when_the_others_have_too_much_to_do(uint first, uint second, int minutes, bool isNeeded) =>
        Assert.That(Look(first, second, minutes).Need is not null, Is.EqualTo(isNeeded));

    [Test]
    public void Only_a_rented_server_is_given_back_when_there_is_little_to_do() => Assert.That(Look(1, 1, minutes: 90), Is.EqualTo(((MachineNeed?)null, (FleetNode?)null)));

    // Two servers of an operator's, with the same load for so long.
    private static (MachineNeed? Need, FleetNode? Spare) Look(uint first, uint second, int minutes)
    {
        var log = new FakeLog();
        log.AddHealthyNodes(2);
        log.AgreeAndServe("vpn.example.com", 2);
        log.Send(new Command
        {
            ReportDomain = new ReportDomain
            {
                Listing = new DomainListing { Published = { Enumerable.Range(1, 2).Select(node => new PublishedRecord { Address = FleetBuilder.Address(node), Node = $"n{node}", Term = 1 }) } },
            },
        });
        var watch = new LoadWatch();
        (MachineNeed? Need, FleetNode? Spare) found = (null, null);
        for (int minute = 0; minute <= minutes; minute++)
        {
            long now = FleetBuilder.Time + ((long)minute * Minute);
            Report(log, 1, first, now);
            Report(log, 2, second, now);
            found = watch.Look(log.State.View.Fleet, Rules, now);
        }

        return found;
    }

    private static void Report(FakeLog log, ulong node, uint megabits, long now)
    {
        var load = new Command { Proposer = node, Term = 1, TimeUnixMs = now, ReportLoad = new ReportLoad { KilobitsPerSecond = megabits * 1_000 } };
        Assert.That(CommandReply.Parser.ParseFrom(log.Append(1, load.ToByteArray()).Reply.Span).Accepted, Is.True);
    }
}
