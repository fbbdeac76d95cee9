using System.Collections.Immutable;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>What a panel had for a user at the last import.</summary>
/// <param name="User">The user's number. The user may have been removed since.</param>
/// <param name="Settings">A hash of each setting.</param>
internal readonly record struct ImportBaseline(ulong User, ImmutableArray<uint> Settings)
{
    /// <summary>The keys of the user's links in <see cref="FleetData.PanelLinks"/>.</summary>
    public ImmutableArray<uint> Links { get; init; } = [];

    /// <summary>Reads a snapshot's record.</summary>
    public static ImportBaseline From(ImportBaselineRecord record) => new(record.User, [.. record.Settings]) { Links = [.. record.Links] };

    /// <summary>The record for a snapshot.</summary>
    public ImportBaselineRecord ToRecord(ulong key) =>
        new()
        {
            Key = key,
            User = User,
            Settings = { Settings },
            Links = { Links },
        };
}
