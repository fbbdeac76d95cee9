namespace Raft.Jepsen.Simulation.Nodes.Updates;

/// <summary>Two replicas differ, and the third copies the wrong one. Even after restarts, the copy must not outvote the other.</summary>
internal static class CopyRun
{
    private const string Property = "N25 checksum majority";

    /// <exception cref="PropertyViolationException">The property broke.</exception>
    public static void Run(NodeWorld world, NodeMutant mutant)
    {
        using var cluster = new BankCluster(world, size: 3, mutant) { FollowsHistory = false };
        cluster.AwaitReady();
        cluster.Pass(2 * NodeWorld.Second);
        BankHost wrong = cluster.Leader!;
        List<BankHost> others = cluster.Hosts.FindAll(host => host != wrong);
        (BankHost sound, BankHost copy) = (others[0], others[1]);
        (world.OneIn(2) ? (Action)copy.Wipe : copy.Crash)();
        wrong.Miscount = 1;
        for (int i = 0; i < 5; i++)
        {
            cluster.Pay(new(null, "a", 1));
        }

        cluster.Await(() => sound.Status!.IsStateDisputed, "the difference is not reported", Property);
        Task saved = wrong.Process!.Node.TakeSnapshotAsync();
        cluster.Await(() => saved.IsCompletedSuccessfully, "no snapshot is taken", Property);
        foreach (BankHost restarted in new[] { copy, copy, world.Pick(cluster.Hosts) })
        {
            restarted.Crash();
            restarted.Start();
            cluster.Await(() => restarted.Status is { IsReady: true } or { IsStateDiverged: true }, "a replica does not start", Property);
            cluster.Pass(3 * NodeWorld.Second);
            cluster.Require(cluster.Hosts.TrueForAll(static host => !host.Status!.IsStateDiverged), "a copy decides a dispute", Property);
        }

        cluster.Require(copy.Bank!.Accounts.SequenceEqual(wrong.Bank!.Accounts), "the third replica is no copy", Property);
        world.Count(NodeOccurrence.CopyRestartedInDispute);
    }
}
