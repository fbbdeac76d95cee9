namespace NexaLoak.Orchestrator.Api;

/// <summary>A country that has a name of its own in the domain.</summary>
/// <param name="Name">The name.</param>
/// <param name="Strategy">By what its servers are ranked.</param>
/// <param name="Least">How many servers there are to be.</param>
/// <param name="Servers">Names of the servers.</param>
internal sealed record LiveCountry(string Name, string Strategy, int Least, IReadOnlyList<string> Servers);
