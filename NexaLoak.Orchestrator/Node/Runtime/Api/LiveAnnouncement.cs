namespace NexaLoak.Orchestrator.Api;

/// <summary>Something that everybody was told.</summary>
/// <param name="Number">Its number.</param>
/// <param name="At">When.</param>
/// <param name="Text">What.</param>
internal sealed record LiveAnnouncement(ulong Number, DateTimeOffset At, string Text);
