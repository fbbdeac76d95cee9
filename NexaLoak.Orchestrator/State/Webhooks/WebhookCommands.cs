using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Webhooks;

/// <summary>Configures webhooks, and records their deliveries.</summary>
internal static class WebhookCommands
{
    private const int MaxWebhooks = 4;
    private const int MaxThresholds = 8;

    public static Transition Set(FleetData fleet, SetWebhook set, string author, CommandOrigin origin)
    {
        Webhook? known = fleet.Webhooks.GetValueOrDefault(set.Name);
        var secret = new SetSecret { Name = Webhook.SecretName(set.Name), Author = FleetRules.ToText(author) };
        if (set.Settings is not { } settings)
        {
            secret.KeyNumber = fleet.Secrets.KeyNumber;
            return known is null
                ? Transition.NotFound(
                    fleet,
                    $"There is no webhook {FleetRules.ToText(set.Name)}. 'nexaloak admin webhooks list' shows all."
                )
                : Transition.Accepted(SecretCommands.Set(fleet, secret, origin).Fleet with { Webhooks = fleet.Webhooks.Remove(set.Name) });
        }

        if (FindProblem(set.Name, settings) is { } problem)
        {
            return Transition.Invalid(fleet, problem);
        }

        if (known is null && fleet.Webhooks.Count >= MaxWebhooks)
        {
            return Transition.Refused(fleet, $"The fleet has {MaxWebhooks} webhooks, which is the limit. Remove one first.");
        }

        known ??= new Webhook(settings) { CheckedUnixMs = origin.TimeUnixMs }.WithIdsFrom(origin.TimeUnixMs);
        (secret.KeyNumber, secret.Sealed) = (set.KeyNumber, set.SealedSecret);
        Transition stored = SecretCommands.Set(fleet, secret, origin);

        // New thresholds apply from now on, and failed events start afresh.
        known = known with { Queue = known.Queue.ConvertAll(item => item with { Failures = 0, FailedUnixMs = 0 }) };
        Webhook hook = Advance(fleet, known, origin.TimeUnixMs) with { Settings = settings, Failures = 0, Error = "" };
        return stored.Reply.Accepted ? Save(stored.Fleet, set.Name, hook) : stored;
    }

    public static Transition QueueDue(FleetData fleet, CommandOrigin origin) =>
        Transition.Accepted(ChangeAll(fleet, hook => Advance(fleet, hook, origin.TimeUnixMs)));

    /// <summary>Whether the fleet records failures for each event. Until an upgrade is finished, it delivers strictly in order.</summary>
    public static bool TracksEvents(FleetData fleet) => CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ReportAttempts);

    public static Transition Report(FleetData fleet, ReportAttempts report, CommandOrigin origin)
    {
        if (!fleet.Webhooks.TryGetValue(report.Name, out Webhook? hook))
        {
            return Transition.Accepted(fleet);
        }

        HashSet<ulong> finished = [.. report.Accepted, .. report.Dropped];
        HashSet<ulong> unseen = [.. finished, .. report.Failed];
        ImmutableList<WebhookEvent>.Builder queue = hook.Queue.ToBuilder();
        for (int index = 0; index < queue.Count && unseen.Count > 0; index++)
        {
            WebhookEvent item = queue[index];
            if (unseen.Remove(item.Id))
            {
                queue[index] = item with { Failures = item.Failures + 1, FailedUnixMs = origin.TimeUnixMs };
                if (finished.Contains(item.Id))
                {
                    queue.RemoveAt(index--);
                }
            }
        }

        bool hasAccepted = report.Accepted.Count > 0;
        hook = hook with
        {
            Queue = queue.ToImmutable(),
            Dropped = hook.Dropped + (ulong)report.Dropped.Count,
            Failures = report.IsOutage ? (hasAccepted ? 0 : hook.Failures) + 1 : 0,
            FailedUnixMs = report.IsOutage ? origin.TimeUnixMs : 0,
            AcceptedUnixMs = hasAccepted ? origin.TimeUnixMs : hook.AcceptedUnixMs,
            Error = report.Error.Length == 0 && queue is [{ Failures: > 0 }, ..] ? hook.Error : FleetRules.ToText(report.Error),
        };
        return Save(fleet, report.Name, hook);
    }

    public static Transition Report(FleetData fleet, ReportDelivery report, CommandOrigin origin)
    {
        if (!fleet.Webhooks.TryGetValue(report.Name, out Webhook? hook))
        {
            return Transition.Accepted(fleet);
        }

        int delivered = report.Delivered == 0 ? 0 : hook.Queue.FindIndex(item => item.Id == report.Delivered) + 1;
        ImmutableList<WebhookEvent> queue = hook.Queue.RemoveRange(0, delivered);
        uint failures =
            report.Error.Length == 0 ? 0
            : delivered > 0 ? 1
            : hook.Failures + 1;
        if (report.IsRejected && failures >= Webhook.PersistentFailures && !queue.IsEmpty)
        {
            queue = queue.RemoveAt(0).Add(queue[0]);
        }

        return Save(
            fleet,
            report.Name,
            hook with
            {
                Queue = queue,
                Failures = failures,
                Error = FleetRules.ToText(report.Error),
                FailedUnixMs = failures == 0 ? 0 : origin.TimeUnixMs,
            }
        );
    }

    /// <summary>Queues the events that a command has caused, so that a change and its events commit together.</summary>
    public static Transition Observe(FleetData before, Transition done, Command command) =>
        before.Webhooks.IsEmpty || (ReferenceEquals(before.Users, done.Fleet.Users) && ReferenceEquals(before.Traffic, done.Fleet.Traffic))
            ? done
            : done with
            {
                Fleet = ChangeAll(done.Fleet, hook =>
                    Enqueue(before, hook, UserEvents.Of(hook, before, done.Fleet, command), command.TimeUnixMs)
                ),
            };

    /// <summary>The state of a backup, in which no new event gets an ID that was sent after the backup.</summary>
    public static FleetData AfterRestore(FleetData fleet, long nowUnixMs) => ChangeAll(fleet, hook => hook.WithIdsFrom(nowUnixMs));

    private static Webhook Advance(FleetData fleet, Webhook hook, long nowUnixMs) =>
        Enqueue(fleet, hook, ExpiryEvents.Due(hook, fleet.Users, nowUnixMs), nowUnixMs) with
        {
            CheckedUnixMs = nowUnixMs,
        };

    private static Webhook Enqueue(FleetData fleet, Webhook hook, IEnumerable<WebhookEvent> events, long nowUnixMs) =>
        (TracksEvents(fleet) ? hook.WithIdsFrom(nowUnixMs) : hook).Enqueue(events);

    private static FleetData ChangeAll(FleetData fleet, Func<Webhook, Webhook> change) =>
        fleet with
        {
            Webhooks = fleet.Webhooks.SetItems(fleet.Webhooks.Select(hook => KeyValuePair.Create(hook.Key, change(hook.Value)))),
        };

    private static Transition Save(FleetData fleet, string name, Webhook hook) =>
        Transition.Accepted(fleet with { Webhooks = fleet.Webhooks.SetItem(name, hook) });

    private static string? FindProblem(string name, WebhookSettings settings) =>
        !FleetRules.IsName(name) || !FleetRules.IsName(Webhook.SecretName(name))
            ? "A webhook's name must have 1 to 24 lower-case letters, digits and hyphens."
        : !FleetRules.IsText(settings.Url) ? $"The URL must have at most {FleetLimits.TextLength} characters."
        : settings.UsagePercents.Count > MaxThresholds || settings.UsagePercents.Any(percent => percent is 0 or > 99)
            ? $"Give at most {MaxThresholds} usage thresholds, each from 1 to 99 percent."
        : settings.DaysLeft.Count > MaxThresholds || settings.DaysLeft.Any(days => days > 365)
            ? $"Give at most {MaxThresholds} thresholds for the days left, each from 0 to 365."
        : settings.Actions.Intersect(WebhookEvent.Actions).Count() != settings.Actions.Count
            ? $"The events must be among: {string.Join(", ", WebhookEvent.Actions)}."
        : null;
}
