using System.Net;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Exit;

/// <summary>A voter, as a server knows it that does not vote.</summary>
/// <param name="Name">Its name.</param>
/// <param name="RaftId">Its Raft id.</param>
/// <param name="Place">Its fleet port.</param>
internal sealed record KnownVoter(string Name, ulong RaftId, IPEndPoint Place);
