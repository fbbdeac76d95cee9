using NexaLoak.Orchestrator.Fleet.Webhooks;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Webhooks;

/// <summary>
/// Chooses the events for one round of deliveries, and collects the outcomes. A failed event holds back only the later events of its user.
/// It is dropped only if the receiver keeps rejecting it while it accepts others.
/// </summary>
internal sealed class DeliveryRound(string name, Webhook hook, long nowUnixMs)
{
    /// <summary>An event that has failed this often gets its last chance. That takes about 14 minutes.</summary>
    public const int MaxFailures = 10;

    private const long MaxBackoffMs = 5 * TimeSpan.MillisecondsPerMinute;

    private static readonly StringComparer Names = StringComparer.OrdinalIgnoreCase;

    private readonly HashSet<ulong> _finished = [];
    private readonly HashSet<ulong> _failed = [];

    // Events whose last chance has failed. They give way if the receiver accepts their user's next event.
    private readonly List<WebhookEvent> _exhausted = [];

    /// <summary>The outcomes so far.</summary>
    public ReportAttempts Report { get; } = new() { Name = name };

    /// <summary>The events to send: new ones first, then retries. Record each outcome before asking for the next event.</summary>
    public IEnumerable<WebhookEvent> Events =>
        HasWaited(hook.Failures, hook.FailedUnixMs) ? Sweep(KeepsItsPlace).Concat(Sweep(IsDue)).TakeWhile(_ => !Report.IsOutage) : [];

    /// <summary>Records that the receiver has accepted an event.</summary>
    public void Accept(WebhookEvent item)
    {
        _finished.Add(item.Id);
        Report.Accepted.Add(item.Id);
        _exhausted.FindAll(earlier => earlier.User == item.User || Names.Equals(earlier.UserName, item.UserName)).ForEach(Drop);
    }

    /// <summary>Records that the receiver has answered an event with an error.</summary>
    public void Reject(WebhookEvent item, string error)
    {
        Report.Failed.Add(item.Id);
        Report.Error = error;
        if (item.Failures < MaxFailures)
        {
            _failed.Add(item.Id);
        }
        else if (hook.AcceptedUnixMs > item.FailedUnixMs)
        {
            Drop(item);
        }
        else
        {
            _exhausted.Add(item);
        }
    }

    /// <summary>Records that the receiver is unavailable, which ends the round.</summary>
    public void Interrupt(WebhookEvent item, string error)
    {
        Report.Failed.Add(item.Id);
        (Report.Error, Report.IsOutage) = (error, true);
    }

    private void Drop(WebhookEvent item)
    {
        _finished.Add(item.Id);
        _exhausted.Remove(item);
        Report.Dropped.Add(item.Id);
    }

    // A user is known by the number across a rename, and by the name across a removal and a new creation.
    private IEnumerable<WebhookEvent> Sweep(Func<WebhookEvent, bool> isReady)
    {
        HashSet<ulong> heldNumbers = [];
        HashSet<string> heldNames = new(Names);
        foreach (WebhookEvent item in hook.Queue.Where(item => !_finished.Contains(item.Id)))
        {
            bool isHeld =
                heldNumbers.Contains(item.User) || heldNames.Contains(item.UserName) || _failed.Contains(item.Id) || !isReady(item);
            if (!isHeld)
            {
                yield return item;
            }

            if (isHeld || _failed.Contains(item.Id))
            {
                heldNumbers.Add(item.User);
                heldNames.Add(item.UserName);
            }
        }
    }

    // A short outage changes no order. A longer one may be caused by the event itself.
    private bool KeepsItsPlace(WebhookEvent item) =>
        item.Failures == 0 || (hook.Failures is > 0 and < Webhook.PersistentFailures && item.FailedUnixMs == hook.FailedUnixMs);

    private bool IsDue(WebhookEvent item) =>
        HasWaited(item.Failures, item.FailedUnixMs) || (item.Failures >= MaxFailures && hook.AcceptedUnixMs > item.FailedUnixMs);

    private bool HasWaited(uint failures, long failedUnixMs) =>
        failures == 0 || Math.Abs(nowUnixMs - failedUnixMs) >= Math.Min(MaxBackoffMs, 500 * Math.Pow(2, failures));
}
