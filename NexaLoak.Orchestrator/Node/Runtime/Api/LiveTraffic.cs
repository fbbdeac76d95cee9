namespace NexaLoak.Orchestrator.Api;

/// <summary>What has passed through all servers, both ways.</summary>
/// <param name="Hour">The newest hour.</param>
/// <param name="Bytes">How much in each of the past thirty days' hours, the newest first.</param>
internal sealed record LiveTraffic(DateTimeOffset Hour, IReadOnlyList<ulong> Bytes);
