namespace NexaLoak.Tests.Orchestrator.Api.Tours;

/// <summary>Calls of v2 operations, in order, on a new fleet with the one voter n1. <see cref="OperationTourTests"/> finds and runs all.</summary>
internal interface ITour
{
    /// <summary>The calls. They are enumerated one at a time, so a later one can use the fleet's state or an earlier reply.</summary>
    IEnumerable<TourStep> Steps(EmbeddedFleet fleet);
}
