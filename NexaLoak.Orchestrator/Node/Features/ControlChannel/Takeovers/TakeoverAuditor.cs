using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Takeovers;

/// <summary>Adds a takeover to the audit log once this node leads. The request itself had no leader to record it.</summary>
internal sealed class TakeoverAuditor(
    IRaft raft,
    Standing standing,
    FleetRequests requests,
    TimeProvider time,
    ILogger<TakeoverAuditor> logger
) : LeaderController(raft, time, logger)
{
    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Continuous;

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        if (standing.TakeoverAuthor is { } author)
        {
            var record = new Command
            {
                RecordRequest = new(),
                Author = author,
                Action = TakeoverOperations.TakeOver.Id,
                IsSecurityEvent = true,
            };
            await requests.SendAsync(record, lost);
            standing.TakeoverAuthor = null;
        }

        Complete();
    }
}
