using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Alerts;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Alerts;

/// <summary>
/// While this node leads, tells the operator once of each trouble that lasts, and once when it is over. What he was told is replicated, so that the next leader does not
/// begin anew.
/// </summary>
internal sealed class AlertController(
    IRaft raft, FleetState state, FleetProposer proposer, StatusReader reader, AlertPlanReader plans, Messenger messenger,
    TimeProvider time, ILogger<AlertController> logger)
    : LeaderController(raft, time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PingInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(30);

    private readonly Dictionary<string, long> _seen = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Alarm> _last = new(StringComparer.Ordinal);
    private long? _pinged;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval);

    /// <inheritdoc/>
    protected override void BeginRun()
    {
        _seen.Clear();
        _pinged = null;
    }

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        AlertPlan plan = plans.Current;
        if (plan.Ping is { } ping && (_pinged is not { } last || Time.GetElapsedTime(last) >= PingInterval))
        {
            _pinged = Time.GetTimestamp();
            await messenger.PingAsync(ping, lost).ConfigureAwait(false);
        }

        if (plan.IsEmpty)
        {
            Health.Report(plans.Error);
        }
        else if (Raft.Status.IsReady && CommandKinds.IsAgreed(state.View.Fleet, Command.KindOneofCase.NoteAlerts))
        {
            await TellAsync(plan, term, lost).ConfigureAwait(false);
        }
    }

    private async Task TellAsync(AlertPlan plan, ulong term, CancellationToken lost)
    {
        FleetData fleet = state.View.Fleet;
        long now = proposer.NowUnixMs;
        IReadOnlyList<Alarm> alarms = Alarms.Of(fleet, reader.Look(Raft.Status));
        foreach (Alarm alarm in alarms)
        {
            _seen.TryAdd(alarm.Key, now);
            _last[alarm.Key] = alarm;
        }

        foreach (string gone in _seen.Keys.Except(alarms.Select(alarm => alarm.Key)).ToArray())
        {
            _seen.Remove(gone);
        }

        foreach (string closed in _last.Keys.Except(_seen.Keys).Except(fleet.Alerts.Open.Keys).ToArray())
        {
            _last.Remove(closed);
        }

        Alarm[] begun =
        [
            .. alarms.Where(alarm => now - _seen[alarm.Key] >= (long)plan.After.TotalMilliseconds && !fleet.Alerts.Open.ContainsKey(alarm.Key) && !fleet.Alerts.IsMuted(alarm.Server, now)),
        ];

        // A problem whose wording has changed is not resolved: its alert stays open until the next one replaces it.
        // Nor is an effect, as long as a cause absorbs it.
        HashSet<string> current = [.. _seen.Keys, .. alarms.SelectMany(alarm => alarm.Absorbs)];
        KeyValuePair<string, Alert>[] ended = [.. fleet.Alerts.Open.Where(alert => !current.Contains(alert.Key))];
        Alarm[] untold = [.. alarms.Where(alarm => !fleet.Alerts.Open.ContainsKey(alarm.Key))];
        KeyValuePair<string, Alert>[] over = [.. ended.Where(alert => !untold.Any(alarm => Follows(alarm, alert.Key)))];
        if (begun.Length == 0 && over.Length == 0)
        {
            if (DailySummary.Due(plan, fleet, now) is not { } sent)
            {
                Health.Report(null);
            }
            else if (await DeliverAsync(plan, ChatReports.Attention(fleet, now), lost).ConfigureAwait(false))
            {
                await proposer.ProposeAsync(sent, term, lost).ConfigureAwait(false);
            }

            return;
        }

        string[] lines =
        [
            .. begun.Select(alarm => alarm.Text),
            .. over.Select(alert => $"Resolved after {Words.Duration(now - alert.Value.SinceUnixMs)}: {alert.Value.Text}"),
        ];
        if (!await DeliverAsync(plan, string.Join('\n', lines.Distinct()), lost).ConfigureAwait(false))
        {
            return;
        }

        var note = new NoteAlerts();
        IEnumerable<KeyValuePair<string, Alert>> opened =
            from alarm in begun
            let since = ended.Where(alert => Follows(alarm, alert.Key)).Min(alert => (long?)alert.Value.SinceUnixMs) ?? now
            select KeyValuePair.Create(alarm.Key, new Alert(FleetRules.ToText(alarm.Text), since));
        IEnumerable<KeyValuePair<string, Alert>> replaced = ended.Where(alert => begun.Any(alarm => Follows(alarm, alert.Key)));
        note.Open.AddRange(fleet.Alerts.Open.Except(over).Except(replaced).Concat(opened)
            .Select(alert => new AlertRecord { Key = alert.Key, Text = alert.Value.Text, SinceUnixMs = alert.Value.SinceUnixMs }));
        await proposer.ProposeAsync(new Command { NoteAlerts = note }, term, lost).ConfigureAwait(false);
    }

    private async Task<bool> DeliverAsync(AlertPlan plan, string text, CancellationToken lost)
    {
        Delivery delivery = await messenger.TellAsync(plan, text, lost).ConfigureAwait(false);
        Health.Report(delivery.IsDelivered ? null : new OperatorException($"No alert arrives. {string.Join(' ', delivery.Failures)}"));
        if (!delivery.IsDelivered)
        {
            await Task.Delay(Pause, Time, lost).ConfigureAwait(false);
        }

        return delivery.IsDelivered;
    }

    private bool Follows(Alarm alarm, string key) => _last.TryGetValue(key, out Alarm? earlier) && alarm.Continues(earlier);
}
