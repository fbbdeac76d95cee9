using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Dns;

/// <summary>Decides when the fleet gives in to somebody who keeps changing a record of ours.</summary>
internal static class RecordDrift
{
    /// <summary>How often one leader sets a record back within <see cref="Memory"/>.</summary>
    public const int MostRestorations = 3;

    /// <summary>How long a restoration counts.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromDays(1);

    /// <summary>True when the record was set back so often that it is left as somebody else wants it.</summary>
    /// <remarks>
    /// Each leadership counts for itself: where the servers are configured with different times to live, every new leader changes the record once, and nobody
    /// else has touched it.
    /// </remarks>
    public static bool IsDisputed(FleetData fleet, DomainChange restoration, long nowUnixMs) => fleet.Operations.Values
        .Where(operation => operation.Subject == restoration.Subject
            && operation.State == OperationState.Done
            && operation.ChangedUnixMs > nowUnixMs - (long)Memory.TotalMilliseconds)
        .CountBy(operation => operation.Term)
        .Any(leadership => leadership.Value >= MostRestorations);
}
