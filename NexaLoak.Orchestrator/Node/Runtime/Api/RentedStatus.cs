namespace NexaLoak.Orchestrator.Api;

/// <summary>A server that the fleet rents.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Place">Where, as <c>PROVIDER/REGION</c>.</param>
/// <param name="Stage">How far it is, in a few words.</param>
/// <param name="Since">Since when.</param>
/// <param name="Monthly">What it costs a month.</param>
/// <param name="Note">What is going on, or how good its line is; <c>null</c> for nothing to say.</param>
/// <param name="Stages">The stages so far.</param>
internal sealed record RentedStatus(
    string Name, string Place, string Stage, DateTimeOffset Since, decimal Monthly, string? Note, IReadOnlyList<RentedStageStatus> Stages)
{
    /// <summary>The currency of <see cref="Monthly"/>; <c>null</c> when unknown.</summary>
    public string? Currency { get; init; }
}
