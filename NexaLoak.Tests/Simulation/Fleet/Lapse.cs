namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>An invariant that is false now. It is violated if it stays false for the same subject for longer than the limit.</summary>
internal sealed record Lapse(Invariant Invariant, string Subject, TimeSpan Limit, string Problem);
