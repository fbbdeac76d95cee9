using Google.Protobuf;
using NexaLoak.Orchestrator.Features.Webhooks;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Webhooks;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Webhooks;

/// <summary>Rounds of deliveries against the state machine, in simulated time.</summary>
public sealed class WebhookDeliveryTests
{
    private readonly List<string> _accepted = [];
    private FleetData _fleet = FleetData.Empty;
    private long _now;

    private Webhook Hook => _fleet.Webhooks["shop"];

    [SetUp]
    public void Reset() => Start(FleetBuilder.Agree());

    [Test]
    public void An_outage_keeps_each_users_order_and_loses_nothing([Values(500, 503)] int status, [Values(20, 3_600)] int seconds)
    {
        Add("ben");
        Remove("ben");
        Add("anna");
        Add("Ben");

        Run(seconds, _ => status);
        Assert.That(_accepted, Is.Empty);
        Run(601, _ => 200);

        Assert.That(_accepted.Where(line => line[0] != 'a'), Is.EqualTo(["ben user_created", "ben user_deleted", "Ben user_created"]));
        Assert.That((_accepted.Count, Hook.Dropped, Hook.Error), Is.EqualTo((4, 0ul, "")));
    }

    [TestCase(10, "ben", "anna")]
    [TestCase(40, "anna", "ben")]
    public void Only_a_long_outage_lets_other_users_pass_the_event_that_met_it(int seconds, string first, string second)
    {
        Add("ben");
        Add("anna");

        Run(seconds, item => item.UserName == "ben" ? 503 : 200);
        Run(60, _ => 200);

        Assert.That(_accepted, Is.EqualTo([$"{first} user_created", $"{second} user_created"]));
    }

    [Test]
    public void Rejected_events_delay_no_other_user_and_are_dropped_in_the_end()
    {
        Enumerable.Range(0, 100).ToList().ForEach(number => Add($"unknown{number}"));
        Run(60, Receive);
        Add("anna");

        Run(1, Receive);

        Assert.That(_accepted, Is.EqualTo(["anna user_created"]));
        Assert.That((WebhookFindings.Of(_fleet).Single().Headline, Hook.Error), Is.EqualTo(("The webhook shop is failing", "500")));
        Run(900, Receive);
        Remove("anna");
        Run(2, Receive);
        Assert.That((Hook.Queue.Count, Hook.Dropped, WebhookFindings.Of(_fleet).Count()), Is.EqualTo((0, 100ul, 0)));

        static int Receive(WebhookEvent item) => item.UserName == "anna" ? 200 : 500;
    }

    [Test]
    public void An_event_that_is_rejected_for_good_gives_way_to_its_users_next_one()
    {
        Add("ben");
        Remove("ben");

        Run(900, item => item.Action == WebhookEvent.Created ? 500 : 200);

        Assert.That(_accepted, Is.EqualTo(["ben user_deleted"]));
        Assert.That((Hook.Queue.Count, Hook.Dropped), Is.EqualTo((0, 1ul)));
    }

    [Test]
    public void Setting_the_webhook_again_retries_at_once()
    {
        Add("ben");
        Run(100, _ => 500);

        SetWebhook();
        Run(1, _ => 200);

        Assert.That(_accepted, Is.EqualTo(["ben user_created"]));
    }

    [TestCase(true, TestName = "No_ID_repeats_after_the_restore_of_an_earlier_versions_backup")]
    [TestCase(false, TestName = "No_ID_repeats_after_a_recovery_that_lost_entries")]
    public void IDs(bool isRestore)
    {
        Start(isRestore ? FleetBuilder.AgreeBefore(Command.KindOneofCase.ReportAttempts) : FleetBuilder.Agree());
        FleetData backup = _fleet;
        Add("ben");
        ulong sent = Hook.Queue.Single().Id;

        _fleet = isRestore ? Restoration.Of(backup, voter: 1, ++_now) : backup;
        Add("anna");

        Assert.That(Hook.Queue.Single().Id, Is.GreaterThan(sent));
    }

    private void Start(Command agreement)
    {
        (_fleet, _now) = (FleetData.Empty, FleetBuilder.Time);
        _accepted.Clear();
        Send(FleetBuilder.Register(1));
        Send(agreement);
        SetWebhook();
    }

    // One round a second. 503 stands for an outage, and 500 for a rejection.
    private void Run(int seconds, Func<WebhookEvent, int> receive)
    {
        for (int second = 0; second < seconds; second++, _now += 1_000)
        {
            var round = new DeliveryRound("shop", Hook, _now);
            foreach (WebhookEvent item in round.Events)
            {
                switch (receive(item))
                {
                    case 200:
                        _accepted.Add($"{item.UserName} {item.Action}");
                        round.Accept(item);
                        break;
                    case 500:
                        round.Reject(item, "500");
                        break;
                    default:
                        round.Interrupt(item, "503");
                        break;
                }
            }

            if (round.Report.Accepted.Count + round.Report.Failed.Count > 0)
            {
                Send(new() { ReportAttempts = round.Report });
                _fleet = FleetSnapshotCodec.Decode(FleetSnapshotCodec.Encode(new FleetView(1, _fleet))).Fleet;
            }
        }
    }

    private void SetWebhook()
    {
        var set = new SetWebhook
        {
            Name = "shop",
            Settings = new() { Url = "http://127.0.0.1:9/" },
        };
        set.SealedSecret = ByteString.CopyFromUtf8("sealed");
        Send(new() { SetWebhook = set });
    }

    private void Add(string name)
    {
        var user = new UserRecord { Name = name, Id = Guid.NewGuid().ToString() };
        Send(new() { SaveUsers = new() { Users = { user } } });
    }

    private void Remove(string name) => Send(new() { RemoveUsers = new() { Names = { name } } });

    private void Send(Command command)
    {
        (command.Proposer, command.Term, command.TimeUnixMs) = (1, 1, ++_now);
        (_fleet, CommandReply reply) = FleetCommands.Apply(_fleet, command, 1);
        Assert.That(reply.Accepted, reply.Reason);
    }
}
