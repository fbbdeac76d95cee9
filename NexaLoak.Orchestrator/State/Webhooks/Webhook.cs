using System.Collections.Immutable;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Webhooks;

/// <summary>A receiver of user events, and the events that it has not accepted yet.</summary>
internal sealed record Webhook(WebhookSettings Settings)
{
    /// <summary>Room for a bulk change of all users, with two events for each.</summary>
    public const int MaxQueued = 200_000;

    /// <summary>After this many failures in a row, of the receiver or of its oldest event, the status shows the webhook.</summary>
    public const int PersistentFailures = 5;

    public ImmutableList<WebhookEvent> Queue { get; init; } = [];

    /// <summary>The time up to which expiries and reminders have been queued.</summary>
    public long CheckedUnixMs { get; init; }

    public ulong LastId { get; init; }

    /// <summary>Events that were lost because the queue was full, or because the receiver kept rejecting them.</summary>
    public ulong Dropped { get; init; }

    /// <summary>Consecutive attempts that did not reach the receiver.</summary>
    public uint Failures { get; init; }

    public string Error { get; init; } = "";

    public long FailedUnixMs { get; init; }

    /// <summary>When the receiver last accepted an event.</summary>
    public long AcceptedUnixMs { get; init; }

    /// <summary>The name of the sealed secret.</summary>
    public static string SecretName(string name) => $"webhook-{name}";

    /// <summary>Whether the receiver has subscribed to the event's action.</summary>
    public bool Wants(WebhookEvent item) => Settings.Actions.Count == 0 || Settings.Actions.Contains(item.Action);

    /// <summary>Makes new IDs follow the time, so that none repeats after a loss of recent state.</summary>
    public Webhook WithIdsFrom(long nowUnixMs) => this with { LastId = Math.Max(LastId, (ulong)nowUnixMs * 1_000) };

    /// <summary>Appends the wanted events. A full queue drops its oldest.</summary>
    public Webhook Enqueue(IEnumerable<WebhookEvent> events)
    {
        WebhookEvent[] added = [.. events.Where(Wants).Select((item, index) => item with { Id = LastId + (ulong)index + 1 })];
        int excess = Math.Max(0, Queue.Count + added.Length - MaxQueued);
        return added.Length == 0
            ? this
            : this with
            {
                Queue = Queue.AddRange(added).RemoveRange(0, excess),
                LastId = added[^1].Id,
                Dropped = Dropped + (ulong)excess,
            };
    }
}
