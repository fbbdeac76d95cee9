using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet.Announcements;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Announcements;

/// <summary>What everybody is told, by number.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class AnnouncementTests
{
    [Test]
    public void Announcements_are_numbered_and_those_who_were_away_hear_what_still_counts()
    {
        FakeLog log = Agreed();
        Assert.That(Enumerable.Range(1, 300).Select(number => Announce(log, $"message {number}", hours: number % 2 == 0 ? 1 : 5).Number), Is.EqualTo(Enumerable.Range(1, 300)));

        FleetAnnouncements all = log.State.View.Fleet.Announcements;
        Assert.That(all.After(298, FleetBuilder.Time).Select(one => one.Text), Is.EqualTo(["message 299", "message 300"]));
        Assert.That(all.After(0, FleetBuilder.Time).First().Number, Is.EqualTo(45), "the newest 256 are kept");
        Assert.That(all.After(296, FleetBuilder.Time + (2 * TimeSpan.MillisecondsPerHour)).Select(one => one.Number), Is.EqualTo([297, 299]));
    }

    [Test]
    public void One_that_is_sent_twice_is_announced_once()
    {
        FakeLog log = Agreed();
        Command Once() => new() { RequestId = ByteString.CopyFromUtf8("one"), Author = "anna", Action = "announcements", Announce = new Announce { Text = "Hello", UntilUnixMs = FleetBuilder.Time + 1 } };
        Assert.That(log.Send(Once()).Number, Is.EqualTo(1));
        Assert.That(log.Send(Once()).Accepted, Is.True);
        Assert.That(log.State.View.Fleet.Announcements.Newest.Select(one => $"{one.Author}: {one.Text}"), Is.EqualTo(["anna: Hello"]));
    }

    [Test]
    public void A_withdrawn_announcement_is_not_delivered_and_its_number_is_not_reused()
    {
        FakeLog log = Agreed();
        Announce(log, "first", hours: 1);
        ulong typo = Announce(log, "secnod", hours: 1).Number;

        log.Send(new Command { WithdrawAnnouncement = new WithdrawAnnouncement { Number = typo } });
        Announce(log, "second", hours: 1);

        Assert.That(log.State.View.Fleet.Announcements.After(0, FleetBuilder.Time).Select(one => one.Number), Is.EqualTo([1, 3]));
    }

    [TestCase("", 1)]
    [TestCase("two\nlines", 1)]
    [TestCase("Hello", 0)]
    public void What_says_nothing_or_lasts_for_no_time_is_refused(string text, int hours) => Assert.That(Announce(Agreed(), text, hours).Accepted, Is.False);

    private static CommandReply Announce(FakeLog log, string text, int hours) =>
        log.Send(new Command { Announce = new Announce { Text = text, UntilUnixMs = FleetBuilder.Time + (hours * TimeSpan.MillisecondsPerHour) } });

    private static FakeLog Agreed()
    {
        var log = new FakeLog();
        log.AddHealthyNodes(1);
        log.Send(FleetBuilder.Agree());
        return log;
    }
}
