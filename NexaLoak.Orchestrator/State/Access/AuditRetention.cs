using System.Collections.Immutable;

namespace NexaLoak.Orchestrator.Fleet.Access;

/// <summary>Bounds the audit log. Security events have a limit of their own, so bulk work cannot evict them.</summary>
internal static class AuditRetention
{
    /// <summary>Appends an entry, and evicts one of the same class if that class is full.</summary>
    public static ImmutableList<AuditEntry> Append(ImmutableList<AuditEntry> audit, AuditEntry entry)
    {
        ImmutableList<AuditEntry> peers = audit.FindAll(other => other.IsSecurityEvent == entry.IsSecurityEvent);
        if (peers.Count < FleetLimits.AuditEntries)
        {
            return audit.Add(entry);
        }

        // A caller that repeats one security operation evicts its own repetitions first.
        AuditEntry evicted = entry.IsSecurityEvent ? peers.GroupBy(SeriesOf).MaxBy(series => series.Count())!.First() : peers[0];
        return audit.RemoveAt(audit.FindIndex(other => other.Number == evicted.Number)).Add(entry);
    }

    private static string SeriesOf(AuditEntry entry) => $"{entry.Author}\n{entry.Action.Split('/', '(')[0]}";
}
