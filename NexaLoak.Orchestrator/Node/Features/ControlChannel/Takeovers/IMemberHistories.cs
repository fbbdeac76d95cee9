using System.Net;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Takeovers;

/// <summary>Asks other members which Raft history they follow.</summary>
internal interface IMemberHistories
{
    /// <summary>The answer at a fleet port; <c>null</c> if no server with a voter's valid certificate answers soon.</summary>
    Task<ReadHistoryReply?> AskAsync(IPEndPoint member, CancellationToken cancellationToken);
}
