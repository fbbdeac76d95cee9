using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Voter;

/// <summary>
/// Gives a rebooted exit node its part of this voter's state without asking a majority. The voter may have missed the exit node's removal,
/// so the opt-in is the voter's: a seized exit node could set its own.
/// </summary>
internal sealed partial class BootstrapService(
    LinkSite site,
    FleetState state,
    IRevisionSecrets secrets,
    IRaft raft,
    ILogger<BootstrapService> logger
)
{
    /// <summary>Answers the server with a key.</summary>
    /// <exception cref="OperatorException">This voter may not, or can't yet.</exception>
    public SessionNews Serve(ByteString key)
    {
        // While the log is replayed, the state still has servers that were removed later.
        RaftStatus status = raft.Status;
        if (status.AppliedIndex < status.CommitIndex || status.IsRemoved || status.IsRejoining)
        {
            throw new OperatorException("This voter is starting, or has left the fleet.");
        }

        FleetView view = state.View;
        FleetData fleet = view.Fleet;
        if (
            fleet.Nodes.Values.FirstOrDefault(node => !node.Profile.Key.IsEmpty && node.Profile.Key == key) is not { } exit
            || fleet.Membership.Votes(exit)
            || fleet.Membership.Unconfirmed.Contains(exit.Name)
        )
        {
            throw new OperatorException("This voter does not know the caller as a confirmed exit node.");
        }

        if (!site.BootstrapsExitsWithoutQuorum)
        {
            throw new OperatorException("This voter does not have bootstrapExitsWithoutQuorum in its configuration.");
        }

        LogServed(exit.Name);
        return new ExtractFeed(exit.Name, raft, secrets).Next(view)!;
    }

    [LoggerMessage(LogLevel.Warning, "Sent the VPN config, the users and the keys to {Server} without confirmation by a majority.")]
    private partial void LogServed(string server);
}
