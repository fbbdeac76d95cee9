namespace NexaLoak.Orchestrator.Fleet.Traffic;

/// <summary>The count of one hour or day of a <see cref="History"/>.</summary>
/// <param name="At">The number of the hour or day.</param>
/// <param name="Count">The count.</param>
internal sealed record HistorySlot(long At, ulong Count);
