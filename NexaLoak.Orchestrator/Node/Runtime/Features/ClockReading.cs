namespace NexaLoak.Orchestrator.Features;

/// <summary>A voter's clocks, as epochs of this node's <see cref="Fleet.FleetClock"/>.</summary>
/// <param name="SystemMs">Its system clock.</param>
/// <param name="ConfirmedMs">The fleet's time as it keeps it; <c>null</c> until a majority has confirmed one.</param>
internal sealed record ClockReading(long SystemMs, long? ConfirmedMs);
