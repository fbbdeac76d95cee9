using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Compatibility.Marzban;

/// <summary>
/// Protects accounts from bots that ignore errors. When a voter dies during a read, such a bot adds its days to nothing, and saves the
/// result at another voter. So for a minute after a failover, a bot cannot lower an expiry or a quota.
/// </summary>
internal sealed class LostReadGuard(IRaft raft, TimeProvider time, ILogger<LostReadGuard> logger) : Controller(time, logger)
{
    private const long WindowMs = TimeSpan.MillisecondsPerMinute;

    private readonly Lock _gate = new();
    private (ulong Term, NodeId Leader) _leadership;
    private long _changedUnixMs;

    /// <inheritdoc/>
    public override Placement Placement => Placement.Voters;

    /// <inheritdoc/>
    /// <remarks>Raft's events do not suffice: an only voter shows its leadership once the takeover fence opens, which sends none.</remarks>
    protected override Trigger Trigger => Trigger.NowAndEvery(TimeSpan.FromSeconds(1));

    private long Now => Time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Checks a change to a user.</summary>
    /// <exception cref="OperatorException">It may rest on a lost read.</exception>
    public void Check(UserRequest request, FleetUser user, FleetData fleet)
    {
        bool lowers =
            request.ExpiresAt?.ToUnixTimeMilliseconds() < user.ExpiresUnixMs
            || (request.LimitBytes > 0 && request.LimitBytes < Balance.Of(user, fleet.Traffic, Now).LimitBytes);
        long failover = fleet
            .Nodes.Values.Where(node => fleet.Server(node).IsDisconnected && fleet.Membership.Votes(node))
            .Select(node => node.ControlSinceUnixMs)
            .Append(NoteLeader())
            .Max();
        if (lowers && user.AddedUnixMs < failover && Math.Abs(Now - failover) < WindowMs)
        {
            throw OperatorException.Unavailable(
                "This change lowers the expiry or the data limit just after a failover, so it may rest on a failed read. "
                    + "Nothing was changed. If you meant it, repeat it in a minute."
            );
        }
    }

    /// <inheritdoc/>
    protected override Task ReconcileAsync(CancellationToken cancellationToken)
    {
        NoteLeader();
        return Task.CompletedTask;
    }

    /// <returns>When this voter last saw the leadership change.</returns>
    private long NoteLeader()
    {
        lock (_gate)
        {
            RaftStatus status = raft.Status;
            if (_leadership != (status.Term, status.Leader))
            {
                (_leadership, _changedUnixMs) = ((status.Term, status.Leader), Now);
            }

            return _changedUnixMs;
        }
    }
}
