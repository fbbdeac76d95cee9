namespace NexaLoak.Orchestrator.Api;

/// <summary>The cluster's votes.</summary>
/// <param name="Leader">Name of the leader; <c>null</c> while none is known.</param>
/// <param name="Term">Its term.</param>
/// <param name="Voters">Names of all members that vote.</param>
/// <param name="Answering">Those that are heard; only the asked node itself while it knows of no leader.</param>
/// <param name="Needed">How many it takes to decide anything.</param>
internal sealed record VotesStatus(string? Leader, ulong Term, IReadOnlyList<string> Voters, IReadOnlyList<string> Answering, int Needed);
