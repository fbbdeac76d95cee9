using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Fleet;

// The plans. Each account has the name of its own.
internal sealed partial record FleetData
{
    /// <summary>The plans, by <see cref="UserNames.Fold"/> of their names.</summary>
    public ImmutableSortedDictionary<string, Plan> Plans { get; init; } =
        ImmutableSortedDictionary.Create<string, Plan>(StringComparer.Ordinal);

    /// <summary>The plan with any spelling of this name; <c>null</c> for none.</summary>
    public Plan? FindPlan(string name) =>
        name.Length is 0 or > FleetLimits.TextLength ? null : Plans.GetValueOrDefault(UserNames.Fold(name));
}
