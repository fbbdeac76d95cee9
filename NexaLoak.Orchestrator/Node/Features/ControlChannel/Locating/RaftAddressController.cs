using NexaLoak.Orchestrator.Fleet;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Locating;

/// <summary>While this node leads, writes a member's verified address into Raft's configuration, once the member listens there.</summary>
internal sealed class RaftAddressController(
    IMemberAddresses members,
    IRaft raft,
    FleetState state,
    TimeProvider time,
    ILogger<RaftAddressController> logger
) : LeaderController(raft, time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        ConfigurationChange? change = null;
        foreach (NodeId member in Raft.Status.Configuration.Members)
        {
            if (members.MovedTo(member) is { } port && port.Address.ToString() == state.View.Fleet.NodeByRaftId(member.Value)?.Address)
            {
                change = (change ?? ConfigurationChange.Empty).UpdateAddress(member, $"https://{port}");
            }
        }

        if (change is null)
        {
            return;
        }

        try
        {
            await Raft.ChangeMembershipAsync(change, cancellationToken: lost);
        }
        catch (MembershipChangeException error)
        {
            Health.ReportTransient(error);
        }
    }
}
