using System.Net;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.ControlChannel;

/// <summary>Sends an observer's round to another voter's fleet port.</summary>
internal sealed partial class VoterObservers(VoterCalls calls, FleetState state, ILogger<VoterObservers> logger) : IVoterObservers
{
    // An observer may take 15 s for every four targets.
    private static readonly TimeSpan TimePerTarget = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(20);

    /// <inheritdoc/>
    public async Task<ObserveReply?> AskAsync(string voter, ObserveRequest request, CancellationToken cancellationToken)
    {
        if (!IPEndPoint.TryParse(state.View.Fleet.Nodes.GetValueOrDefault(voter)?.Profile.FleetAddress ?? "", out IPEndPoint? endpoint))
        {
            return null;
        }

        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(Margin + (TimePerTarget * request.Targets.Count));
        try
        {
            return await calls.AskAsync(
                "The observer",
                client => client.ObserveAsync(request, cancellationToken: timeout.Token).ResponseAsync,
                timeout.Token,
                endpoint
            );
        }
        catch (Exception error) when (error is OperatorException or OperationCanceledException or Grpc.Core.RpcException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            LogNotAsked(voter, error.Message);
            return null;
        }
    }

    [LoggerMessage(LogLevel.Debug, "{Voter} did not ask the observer: {Reason}")]
    private partial void LogNotAsked(string voter, string reason);
}
