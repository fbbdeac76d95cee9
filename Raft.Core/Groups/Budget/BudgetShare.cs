namespace Raft.Core.Groups.Budget;

/// <summary>What one group holds of a <see cref="PeerBudget"/>, which changes it under its lock.</summary>
/// <param name="patience">How long the oldest bytes on the link may stay unacknowledged before they count as lost.</param>
/// <param name="wake">Gives the group's node a turn, later.</param>
internal sealed class BudgetShare(TimeSpan patience, Action wake)
{
    public TimeSpan Patience => patience;

    public Action Wake => wake;

    public long Unacknowledged { get; set; }

    /// <summary>All bytes that were acknowledged or given up so far.</summary>
    public long Settled { get; set; }

    /// <summary>Room for the message that the group is about to send.</summary>
    public long Reserved { get; set; }

    /// <summary>The size of the message for which the group waits or has got its turn; <c>null</c> if there is none.</summary>
    public long? Wanted { get; set; }

    /// <summary>The group's replica does not acknowledge. Its bytes do not count, and it sends no more.</summary>
    public bool IsOverdue { get; set; }

    public long Counted => Reserved + (IsOverdue ? 0 : Unacknowledged);
}
