namespace NexaLoak.Orchestrator.Api;

/// <summary>A change of the domain that is not done yet.</summary>
/// <param name="Id">Its id, the same over all attempts.</param>
/// <param name="Title">What is done, in words.</param>
/// <param name="Since">When it was begun.</param>
/// <param name="Attempt">Number of the last attempt, from 1.</param>
/// <param name="Note">Why that one failed; <c>null</c> while it runs.</param>
/// <param name="RetryAt">When the next one is due; <c>null</c> while one runs.</param>
internal sealed record LiveOperation(string Id, string Title, DateTimeOffset Since, uint Attempt, string? Note, DateTimeOffset? RetryAt);
