namespace NexaLoak.Orchestrator.Api;

/// <summary>When a rented server came to a stage.</summary>
/// <param name="Stage">The stage in a few words.</param>
/// <param name="Since">When.</param>
internal sealed record RentedStageStatus(string Stage, DateTimeOffset Since);
