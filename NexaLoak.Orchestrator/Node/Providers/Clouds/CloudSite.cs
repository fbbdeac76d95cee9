namespace NexaLoak.Orchestrator.Providers.Clouds;

/// <summary>What a provider's section is read with.</summary>
/// <param name="Name">The operator's name for the provider.</param>
/// <param name="Cluster">Id of the fleet, which marks its servers.</param>
/// <param name="Files">Texts of the files that the document names, by the names that it uses.</param>
internal sealed record CloudSite(string Name, string Cluster, IReadOnlyDictionary<string, string> Files);
