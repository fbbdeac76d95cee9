using System.Net;
using Grpc.Core;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Takeovers;

/// <inheritdoc/>
internal sealed partial class MemberHistories(VoterCalls calls, TimeProvider time, ILogger<MemberHistories> logger) : IMemberHistories
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <inheritdoc/>
    public async Task<ReadHistoryReply?> AskAsync(IPEndPoint member, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(Timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await calls.AskAsync(
                "The history",
                client => client.ReadHistoryAsync(new(), cancellationToken: either.Token).ResponseAsync,
                either.Token,
                member
            );
        }
        catch (Exception error) when (error is OperatorException or OperationCanceledException or RpcException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            LogSilent(member, error.Message);
            return null;
        }
    }

    [LoggerMessage(LogLevel.Debug, "The member at {Member} does not answer: {Reason}")]
    private partial void LogSilent(IPEndPoint member, string reason);
}
