namespace NexaLoak.Orchestrator.Api;

/// <summary>A network from which somebody looks at the servers.</summary>
/// <param name="Name">Its name, such as <c>AS64501</c>.</param>
/// <param name="Country">Its country; <c>null</c> when that is not known.</param>
/// <param name="Blind">Whether nobody there reaches any server: then its way out is cut, and no server is to blame.</param>
/// <param name="Reaches">Names of the servers that are reached from there.</param>
/// <param name="Bans">What keeps the others from it.</param>
internal sealed record LiveNetwork(string Name, string? Country, bool Blind, IReadOnlyList<string> Reaches, IReadOnlyList<LiveBan> Bans);
