namespace NexaLoak.Tests.Orchestrator.Api.Tours;

/// <summary>Calls of v2 operations, in order, on a new fleet. <see cref="OperationTourTests"/> finds and runs all.</summary>
internal interface ITour
{
    /// <summary>The size of the fleet. All calls go to n1.</summary>
    int Voters => 1;

    /// <summary>The calls. They are enumerated one at a time, so a later one can use the fleet's state or an earlier reply.</summary>
    IEnumerable<TourStep> Steps(EmbeddedFleet fleet);
}
