namespace NexaLoak.Orchestrator.Providers.Reach.Globalping;

/// <summary>How Globalping is asked.</summary>
/// <param name="Api">Base address of its API.</param>
/// <param name="Countries">Countries to look from, by their two letters.</param>
/// <param name="Probes">Probes in each.</param>
/// <param name="Every">The time between two routine rounds; <c>null</c> to fit it to the free quota.</param>
/// <param name="Token">The account's token; empty for none.</param>
internal sealed record GlobalpingOptions(Uri Api, IReadOnlyList<string> Countries, int Probes, TimeSpan? Every, string Token);
