using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Webhooks;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Webhooks;

public sealed class WebhookStateTests
{
    private const long Day = TimeSpan.MillisecondsPerDay;

    private FleetData _fleet = FleetData.Empty;
    private long _now;
    private ulong _reports;

    private Webhook Hook => _fleet.Webhooks["shop"];

    [SetUp]
    public void AddWebhookAndUser()
    {
        (_fleet, _now, _reports) = (FleetData.Empty, FleetBuilder.Time, 0);
        var settings = new WebhookSettings
        {
            Url = "http://127.0.0.1:9/",
            UsagePercents = { 80, 95 },
            DaysLeft = { 3, 0 },
        };
        var anna = new UserRecord
        {
            Name = "anna",
            Id = Guid.NewGuid().ToString(),
            QuotaBytes = 100,
            ExpiresUnixMs = _now + (10 * Day),
        };
        Send(FleetBuilder.Register(1));
        Send(FleetBuilder.Agree());
        Send(
            new()
            {
                SetWebhook = new()
                {
                    Name = "shop",
                    Settings = settings,
                    SealedSecret = ByteString.CopyFromUtf8("sealed"),
                },
            }
        );
        Assert.That(Send(new() { SaveUsers = new() { Users = { anna } } }), Is.EqualTo("user_created"));
    }

    [Test]
    public void Each_usage_threshold_fires_once_per_period() =>
        Assert.That(
            (string[])[Use(79), Use(2), Use(1), Use(13), Use(5), Use(5), Patch(new() { ResetsUsage = true }), Use(96)],
            Is.EqualTo([
                "",
                "reached_usage_percent=81",
                "",
                "reached_usage_percent=95",
                "user_limited",
                "",
                "data_usage_reset user_enabled",
                "reached_usage_percent=96",
            ])
        );

    [Test]
    public void Reminders_and_the_expiry_fire_once_and_again_after_an_extension() =>
        Assert.That(
            (string[])[Wait(5.9), Wait(0.2), Wait(1), Wait(2), Wait(1), Wait(1), ExpireIn(5), Wait(2), Wait(9)],
            Is.EqualTo([
                "",
                "reached_days_left=3",
                "",
                "reached_days_left",
                "user_expired",
                "",
                "user_updated user_enabled",
                "reached_days_left=2",
                "user_expired",
            ])
        );

    [Test]
    public void An_edit_across_a_threshold_fires_once() =>
        Assert.That(
            (string[])[ExpireIn(3), Wait(0.1), ExpireIn(-1), Wait(0.1)],
            Is.EqualTo(["user_updated reached_days_left=2", "", "user_updated user_expired", ""])
        );

    [Test]
    public void A_disabled_user_gets_no_reminders() =>
        Assert.That((string[])[Patch(new() { IsOff = true }), Use(90), Wait(8)], Is.EqualTo(["user_updated user_disabled", "", ""]));

    [TestCase(false, "user_created user_deleted")]
    [TestCase(true, "user_deleted user_created")]
    public void Reports_in_the_log_of_an_earlier_version_keep_their_meaning(bool isRejected, string order)
    {
        Send(new() { RemoveUsers = new() { Names = { "anna" } } });
        for (int attempt = 0; attempt < Webhook.PersistentFailures; attempt++)
        {
            Assert.That(WebhookFindings.Of(_fleet), Is.Empty);
            Send(
                new()
                {
                    ReportDelivery = new()
                    {
                        Name = "shop",
                        Error = "down",
                        IsRejected = isRejected,
                    },
                }
            );
        }

        Assert.That(WebhookFindings.Of(_fleet).Single().Headline, Is.EqualTo("The webhook shop is failing"));
        Assert.That(Hook.Queue.Select(item => item.Action), Is.EqualTo(order.Split(' ')));
        Send(
            new()
            {
                ReportDelivery = new() { Name = "shop", Delivered = Hook.Queue[0].Id },
            }
        );
        Assert.That((Hook.Queue.Count, WebhookFindings.Of(_fleet).Count()), Is.EqualTo((1, 0)));
    }

    [Test]
    public void A_full_queue_drops_and_counts_its_oldest_events()
    {
        Webhook full = Hook.Enqueue(Enumerable.Repeat(Hook.Queue[0], Webhook.MaxQueued + 1));

        Assert.That((full.Queue.Count, full.Dropped, full.Queue[0].Id), Is.EqualTo((Webhook.MaxQueued, 2ul, Hook.LastId + 2)));
    }

    private string ExpireIn(int days) => Patch(new() { ExpiresUnixMs = _now + (days * Day) });

    private string Patch(PatchUser patch) => Send(new() { PatchUser = new(patch) { Name = "anna" } });

    private string Wait(double days)
    {
        _now += (long)(days * Day);
        return Send(new() { QueueDueEvents = new() });
    }

    private string Use(ulong bytes)
    {
        var part = new TrafficPart
        {
            Hour = (uint)(_now / 3_600_000),
            Down = bytes,
            Users = { 1 },
            UsersUp = { 0 },
            UsersDown = { bytes },
        };
        return Send(
            new()
            {
                ReportTraffic = new()
                {
                    Epoch = 1,
                    Number = ++_reports,
                    Parts = { part },
                },
            }
        );
    }

    // Returns the new events. The state passes through a snapshot, as in a restart.
    private string Send(Command command)
    {
        (command.Proposer, command.Term, command.TimeUnixMs) = (1, 1, ++_now);
        int queued = _fleet.Webhooks.Values.Sum(hook => hook.Queue.Count);
        (FleetData after, CommandReply reply) = FleetCommands.Apply(_fleet, command, 1);
        Assert.That(reply.Accepted, reply.Reason);
        _fleet = FleetSnapshotCodec.Decode(FleetSnapshotCodec.Encode(new FleetView(1, after))).Fleet;
        IEnumerable<WebhookEvent> added = _fleet.Webhooks.Values.SelectMany(hook => hook.Queue).Skip(queued);
        return string.Join(' ', added.Select(item => item.Value == 0 ? item.Action : $"{item.Action}={item.Value}"));
    }
}
