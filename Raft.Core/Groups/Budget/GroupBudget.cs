using Raft.Core.Membership;
using Raft.Core.Replication;

namespace Raft.Core.Groups.Budget;

/// <summary>One group's shares of the budgets of its peers. A group that sends nothing takes no lock.</summary>
/// <param name="budgetOf">The budget that all groups share for a peer.</param>
/// <param name="patience">See <see cref="BudgetShare"/>.</param>
/// <param name="wake">Gives the group's node a turn, later.</param>
internal sealed class GroupBudget(Func<NodeId, PeerBudget> budgetOf, TimeSpan patience, Action wake) : ISendBudget
{
    private readonly SortedList<NodeId, Link> _links = [];

    public bool MaySend(NodeId peer, long unacknowledged, long bytes)
    {
        if (!_links.TryGetValue(peer, out Link? link))
        {
            _links.Add(peer, link = new Link(budgetOf(peer), new BudgetShare(patience, wake)));
        }

        link.IsInUse = true;
        link.WasRefused = !link.Budget.MaySend(link.Share, unacknowledged, bytes);
        return !link.WasRefused;
    }

    public bool IsQueued(NodeId peer) => _links.TryGetValue(peer, out Link? link) && link.Budget.IsQueued(link.Share);

    public void Report(NodeId peer, long unacknowledged)
    {
        if (_links.TryGetValue(peer, out Link? link))
        {
            if (link.IsInUse)
            {
                link.Budget.Report(link.Share, unacknowledged, link.WasRefused);
            }

            link.IsInUse = unacknowledged > 0 || link.WasRefused;
            (link.WasRefused, link.IsReported) = (false, true);
        }
    }

    public void EndTurn()
    {
        for (int i = _links.Count - 1; i >= 0; i--)
        {
            Link link = _links.GetValueAtIndex(i);
            if (!link.IsReported)
            {
                link.Budget.Report(link.Share, unacknowledged: 0, isWaiting: false);
                _links.RemoveAt(i);
            }

            link.IsReported = false;
        }
    }

    private sealed record Link(PeerBudget Budget, BudgetShare Share)
    {
        public bool IsInUse { get; set; }

        public bool WasRefused { get; set; }

        public bool IsReported { get; set; }
    }
}
