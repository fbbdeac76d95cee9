namespace NexaLoak.Orchestrator.Api;

/// <summary>The fleet's document for its VPN services.</summary>
/// <param name="Version">Its version, from 1.</param>
/// <param name="Author">Who set it; <c>null</c> when that is not known.</param>
/// <param name="Node">The node that was asked to; <c>null</c> when that is not known.</param>
/// <param name="SetAt">When.</param>
internal sealed record VpnDocumentStatus(ulong Version, string? Author, string? Node, DateTimeOffset SetAt);
