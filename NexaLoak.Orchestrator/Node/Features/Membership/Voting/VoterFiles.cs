namespace NexaLoak.Orchestrator.Features.Membership.Voting;

/// <summary>Files of a voter that follow the state.</summary>
/// <param name="Certificate">Its certificate.</param>
/// <param name="Revocations">Certificates that are locked out.</param>
internal sealed record VoterFiles(string Certificate, string Revocations);
