using System.Globalization;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Traffic;

[Parallelizable]
public sealed class ServerSharesTests
{
    [TestCase("2090-01-01 00:45", "2090-01-01 00:00", 20UL)]
    [TestCase("2090-01-30 23:59", "2090-01-01 00:00", 20UL)]
    [TestCase("2090-01-31 05:30", "2090-01-01 06:00", 0UL)]
    public void The_month_begins_on_the_first_or_with_the_oldest_hour_that_is_kept(string now, string since, ulong firstServer)
    {
        var fleet = new CountingFleet();
        fleet.Pass(1, UnixMs("2089-12-31 23:59"));
        fleet.Pass(20, UnixMs("2090-01-01 00:30"));
        fleet.Pass(30, UnixMs(now), server: 2);

        TrafficByServer month = ServerShares.ThisMonth(fleet.State.Traffic, UnixMs(now));

        Assert.That(month.Since?.ToUnixTimeMilliseconds(), Is.EqualTo(UnixMs(since)));
        Assert.That(month.Servers, Is.EqualTo(new ServerBytes[] { new("n2", 30), new("n1", firstServer) }.Where(one => one.Bytes > 0)));
    }

    [Test]
    public void A_user_keeps_the_servers_of_the_last_period_until_the_next_has_traffic()
    {
        const long Later = CountingFleet.Start + CountingFleet.Day;
        var fleet = new CountingFleet();
        Assert.That(ServerShares.Of(fleet.Anna, fleet.State).Since, Is.Null);
        fleet.Pass(5);
        fleet.Pass(7, server: 2);

        fleet.Send(
            new Command
            {
                PatchUser = new PatchUser { Name = "anna", ResetsUsage = true },
            },
            Later
        );
        Assert.That(ServerShares.Of(fleet.Anna, fleet.State).Servers, Is.EqualTo(new ServerBytes[] { new("n2", 7), new("n1", 5) }));

        fleet.Pass(3, Later + CountingFleet.Day);
        TrafficByServer used = ServerShares.Of(fleet.Anna, fleet.State);
        Assert.That((used.Since, used.Servers.Single()), Is.EqualTo((Timestamp.Of(Later), new ServerBytes("n1", 3))));
    }

    private static long UnixMs(string time) =>
        DateTimeOffset.Parse(time, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal).ToUnixTimeMilliseconds();
}
