namespace Raft.Jepsen.Running.Nemeses;

/// <summary>
/// Cuts the direction from the leader to one follower until the follower has given up waiting. The commands that it forwards are committed,
/// but it never gets their replies, so a service that retries them without a session applies them twice.
/// </summary>
internal sealed class ReplyNemesis : Nemesis
{
    public override string Name => NemesisCatalog.Reply;

    protected override (long Low, long High) Gap => (3_000, 8_000);

    protected override (long Low, long High) Hold => (500, 1_500);

    // Shorter than that of the other faults, which would otherwise strike at the same time and prevent the commits.
    protected override TimeSpan TimeAtWork => TimeSpan.FromSeconds(0.5);

    protected override async Task<bool> StrikeAsync(NemesisContext context, StrikePlan plan, CancellationToken stop)
    {
        Cluster cluster = context.Cluster;
        if ((await cluster.LeaderAsync(CancellationToken.None).ConfigureAwait(false))?.Node is not { } leader)
        {
            return false;
        }

        // The claim keeps the follower from being killed before it has retried.
        using var claimed = new ClaimedNodes(cluster, plan.Shuffle(cluster.Ids).Where(node => node != leader).Take(1));
        if (claimed.Ids is not [var follower])
        {
            return false;
        }

        context.Recorder.Nemesis($"start-{Name}", [follower], $"lost: {leader}>{follower}");
        cluster.Network.Cut(leader, follower);
        await WaitAsync(context.LongestElectionMs + plan.HoldMs, stop).ConfigureAwait(false);
        cluster.Network.Heal(leader, follower);
        context.Recorder.Nemesis($"stop-{Name}", [follower]);
        return true;
    }
}
