using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Webhooks;

/// <summary>This feature's part of the replicated state.</summary>
internal sealed class WebhooksStatePart : IStatePart
{
    /// <inheritdoc/>
    public void Encode(FleetData fleet, FleetSnapshot snapshot) =>
        snapshot.Webhooks.AddRange(fleet.Webhooks.Select(hook => ToRecord(hook.Key, hook.Value)));

    /// <inheritdoc/>
    public FleetData Decode(FleetData fleet, FleetSnapshot snapshot) =>
        fleet with
        {
            Webhooks = fleet.Webhooks.SetItems(snapshot.Webhooks.Select(hook => KeyValuePair.Create(hook.Name, From(hook)))),
        };

    private static WebhookRecord ToRecord(string name, Webhook hook) =>
        new()
        {
            Name = name,
            Settings = hook.Settings,
            Queue = { hook.Queue.Select(ToRecord) },
            CheckedUnixMs = hook.CheckedUnixMs,
            LastId = hook.LastId,
            Dropped = hook.Dropped,
            Failures = hook.Failures,
            Error = hook.Error,
            FailedUnixMs = hook.FailedUnixMs,
            AcceptedUnixMs = hook.AcceptedUnixMs,
        };

    private static WebhookEventRecord ToRecord(WebhookEvent item) =>
        new()
        {
            Id = item.Id,
            Action = item.Action,
            User = item.User,
            UserName = item.UserName,
            Author = item.Author,
            TimeUnixMs = item.TimeUnixMs,
            Value = item.Value,
            Failures = item.Failures,
            FailedUnixMs = item.FailedUnixMs,
        };

    private static Webhook From(WebhookRecord hook) =>
        new(hook.Settings)
        {
            Queue = [.. hook.Queue.Select(From)],
            CheckedUnixMs = hook.CheckedUnixMs,
            LastId = hook.LastId,
            Dropped = hook.Dropped,
            Failures = hook.Failures,
            Error = hook.Error,
            FailedUnixMs = hook.FailedUnixMs,
            AcceptedUnixMs = hook.AcceptedUnixMs,
        };

    private static WebhookEvent From(WebhookEventRecord item) =>
        new(item.Action, item.User, item.UserName, item.Author, item.TimeUnixMs, item.Value)
        {
            Id = item.Id,
            Failures = item.Failures,
            FailedUnixMs = item.FailedUnixMs,
        };
}
