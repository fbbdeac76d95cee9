using System.Net;
using NexaLoak.Orchestrator.Features.ControlChannel.Exit;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Locating;

/// <summary>On an exit node without a session, checks whether the server that has just called is a known voter at a new address.</summary>
internal sealed class VoterLocator(
    AddressResponder responder,
    ServerDialer dialer,
    VoterList voters,
    IRaft raft,
    TimeProvider time,
    ILogger<VoterLocator> logger
) : Controller(time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <inheritdoc/>
    public override Placement Placement => Placement.ExitNodes;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        if (responder.TakeCaller() is not { } caller || raft.Status.IsReady)
        {
            return;
        }

        IEnumerable<IPEndPoint> ports = voters.Current.Select(voter => new IPEndPoint(caller, voter.Place.Port));
        foreach (FoundMember found in await dialer.LocateAllAsync(ports, new LocateRequest(), cancellationToken))
        {
            voters.Set(voters.Current.Select(voter => voter.RaftId == found.RaftId ? voter with { Place = found.Port } : voter));
        }
    }
}
