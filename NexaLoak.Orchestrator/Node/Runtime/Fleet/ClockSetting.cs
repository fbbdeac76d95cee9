namespace NexaLoak.Orchestrator.Fleet;

/// <summary>The time that a <see cref="FleetClock"/> keeps.</summary>
/// <param name="EpochMs">Its epoch.</param>
/// <param name="IsConfirmed">Whether a majority of the voters has agreed on it.</param>
internal sealed record ClockSetting(long EpochMs, bool IsConfirmed);
