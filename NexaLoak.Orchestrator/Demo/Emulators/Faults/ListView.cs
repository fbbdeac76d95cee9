using System.Collections.Immutable;

namespace NexaLoak.Orchestrator.Demo.Emulators.Faults;

/// <summary>How faults change what a list shows.</summary>
/// <param name="Items">What to list instead of what there is; <c>null</c> for what there is.</param>
/// <param name="MaxPageSize">Most objects of a page, when a fault limits them.</param>
internal sealed record ListView<T>(ImmutableArray<T>? Items, int? MaxPageSize);
