namespace NexaLoak.Orchestrator.Api;

/// <summary>Something that befell a server.</summary>
/// <param name="At">When it began.</param>
/// <param name="Kind">What it was, such as <c>crashed</c>.</param>
/// <param name="Text">The same in words.</param>
/// <param name="Outcome">What became of it; <c>null</c> while it goes on.</param>
/// <param name="Server">The server.</param>
/// <param name="EndedAt">When it ended; <c>null</c> while it goes on, and for a single event.</param>
internal sealed record LiveIncident(DateTimeOffset At, string Kind, string Text, string? Outcome, string Server, DateTimeOffset? EndedAt);
