using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet;

// The fields for imports from other panels.
internal sealed partial record FleetData
{
    /// <summary>The last import of each user, by a hash of the user's identity in the panel.</summary>
    public PagedMap<ulong, ImportBaseline> ImportBaselines { get; init; } =
        new(digestOf: (key, baseline) => UserImports.Hash(baseline.ToRecord(key)));

    /// <summary>The links that other panels gave to imported users, by ID. The records are shared between states.</summary>
    public ImmutableSortedDictionary<uint, PanelLinkRecord> PanelLinks { get; init; } =
        ImmutableSortedDictionary<uint, PanelLinkRecord>.Empty;
}
