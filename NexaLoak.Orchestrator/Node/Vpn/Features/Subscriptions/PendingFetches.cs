using System.Collections.Concurrent;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Subscriptions;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Profiles;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>Each user's last fetch from this voter, until the replicated state has it. Thread-safe.</summary>
internal sealed class PendingFetches
{
    private readonly ConcurrentDictionary<ulong, UserFetch> _byUser = new();

    /// <summary>Notes a fetch.</summary>
    public void Add(ulong user, string agent, long nowUnixMs)
    {
        if (agent != SubscriptionQuery.OwnAgent)
        {
            _byUser[user] = new UserFetch
            {
                User = user,
                TimeUnixMs = nowUnixMs,
                App = UserAgent.Parse(agent).Product,
            };
        }
    }

    /// <summary>Forgets the fetches that the state has, and returns a report of the others; <c>null</c> if there are none.</summary>
    public ReportFetches? NextReport(FleetData fleet, TimeProvider time)
    {
        // The clock is read last, so that a concurrent fetch does not seem to be in the future.
        KeyValuePair<ulong, UserFetch>[] pending = _byUser.ToArray();
        long now = time.GetUtcNow().ToUnixTimeMilliseconds();
        var report = new ReportFetches();
        foreach (KeyValuePair<ulong, UserFetch> entry in pending)
        {
            if (!UserFetches.IsNewer(entry.Value, fleet, now))
            {
                _byUser.TryRemove(entry);
            }
            else if (report.Fetches.Count < UserFetches.MaxPerReport)
            {
                report.Fetches.Add(entry.Value);
            }
        }

        return report.Fetches.Count == 0 ? null : report;
    }
}
