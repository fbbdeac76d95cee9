using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Fleet;

// The fields for imports from other panels.
internal sealed partial record FleetData
{
    /// <summary>The last import of each user, by a hash of the user's identity in the panel.</summary>
    public PagedMap<ulong, ImportBaseline> ImportBaselines { get; init; } =
        new(digestOf: (key, baseline) => UserImports.Hash(baseline.ToRecord(key)));
}
