using System.Net;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.ControlChannel;

/// <summary>Reads the voters' clocks at their fleet ports. This needs no leader.</summary>
internal sealed partial class VoterClocks(VoterCalls calls, FleetClock clock, ILogger<VoterClocks> logger) : IVoterClocks
{
    // Also bounds the error of a reading.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <summary>What a voter answers.</summary>
    public static ReadClockReply Answer(FleetClock clock) =>
        new()
        {
            SystemUnixMs = clock.SystemUnixMs,
            ConfirmedUnixMs = clock.Setting is { IsConfirmed: true } ? clock.GetUtcNow().ToUnixTimeMilliseconds() : 0,
        };

    /// <inheritdoc/>
    public Task<ClockReading?[]> ReadAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(calls.Voters.Select(voter => TryReadAsync(voter, cancellationToken)));

    private async Task<ClockReading?> TryReadAsync(IPEndPoint voter, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(Timeout, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await calls.AskAsync("The time", client => ReadAsync(client, either.Token), either.Token, voter);
        }
        catch (Exception error) when (error is OperatorException or OperationCanceledException or Grpc.Core.RpcException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            LogNotRead(voter, error.Message);
            return null;
        }
    }

    private async Task<ClockReading?> ReadAsync(FleetLink.FleetLinkClient client, CancellationToken cancellationToken)
    {
        long asked = clock.GetTimestamp();
        ReadClockReply reply = await client.ReadClockAsync(new ReadClockRequest(), cancellationToken: cancellationToken);
        var reading = new ClockReading(
            clock.EpochOf(reply.SystemUnixMs),
            reply.ConfirmedUnixMs == 0 ? null : clock.EpochOf(reply.ConfirmedUnixMs)
        );

        // A process that was paused may get the reply before its timer fires.
        bool isFresh = clock.GetElapsedTime(asked) <= Timeout;
        return isFresh && FleetRules.IsTime(reply.SystemUnixMs) && FleetRules.IsTime(reply.ConfirmedUnixMs) ? reading : null;
    }

    [LoggerMessage(LogLevel.Debug, "The clock of the voter at {Voter} was not read: {Reason}")]
    private partial void LogNotRead(IPEndPoint voter, string reason);
}
