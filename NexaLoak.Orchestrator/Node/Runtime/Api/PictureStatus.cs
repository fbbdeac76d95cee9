namespace NexaLoak.Orchestrator.Api;

/// <summary>How old the answer is.</summary>
/// <param name="Fresh">Whether the node follows a leader and has caught up with it. Else it can't know how the others are.</param>
/// <param name="LeaderHeardAt">When it last heard a leader, or led; <c>null</c> when it never did since its start.</param>
/// <param name="ChangedAt">When anything in the fleet's state changed last; <c>null</c> for an empty one.</param>
internal sealed record PictureStatus(bool Fresh, DateTimeOffset? LeaderHeardAt, DateTimeOffset? ChangedAt);
