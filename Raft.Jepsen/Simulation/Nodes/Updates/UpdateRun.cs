using Raft.Core.Node;

namespace Raft.Jepsen.Simulation.Nodes.Updates;

/// <summary>Deploys a correct or a faulty program to a bank, and then rolls it back, activates it, or accepts its state.</summary>
internal sealed class UpdateRun(NodeWorld world, BankCluster cluster, Rollout rollout)
{
    private readonly NodeFaults _faults = new(world, cluster.Hosts, cluster.Network) { BreaksClocks = false };

    private bool IsRefused => cluster.Hosts.Exists(static host => host.Status?.StateRefusal is not null);

    public static void Draw(NodeWorld world, NodeMutant mutant)
    {
        if (world.OneIn(8))
        {
            CopyRun.Run(world, mutant);
        }
        else
        {
            Run(world, world.Pick(Enum.GetValues<BankCode>()), world.Pick(Enum.GetValues<Rollout>()), mutant);
        }
    }

    /// <exception cref="PropertyViolationException">A property broke.</exception>
    public static void Run(NodeWorld world, BankCode code, Rollout rollout, NodeMutant mutant)
    {
        using var cluster = new BankCluster(world, rollout == Rollout.Alone ? 1 : world.Pick([3, 3, 5]), mutant);
        new UpdateRun(world, cluster, rollout).Run(code, version: code == BankCode.GatedFix || world.OneIn(2) ? 2 : 1);
    }

    private void Run(BankCode code, int version)
    {
        cluster.Network.IsNoisy = world.OneIn(3);
        cluster.AwaitReady();
        cluster.Pay(new(null, "a", 100));
        cluster.Pay(new(null, "b", 1));
        DepositForever();
        cluster.Pass(world.Random.Between(1, 4) * NodeWorld.Second);
        var transfer = new Payment("a", code == BankCode.ChangedEffect ? "b" : "new", 80);
        bool isFaulty = code >= BankCode.ChangedResult;
        Deploy(code, version, isFaulty, transfer);
        if (IsRefused && rollout is Rollout.AllAtOnce or Rollout.Alone && world.OneIn(2))
        {
            Accept();
        }
        else if (isFaulty)
        {
            Repair(BankCode.Original, version: 1);
        }
        else if (code == BankCode.GatedFix)
        {
            Activate();
            Deploy(code, version, isFaulty: false, transfer);
            cluster.Require(
                cluster.Hosts.Exists(static host => host.Bank!.Accounts.Count() == 3),
                "the fix has no effect",
                BankCluster.NotRefused
            );
        }
        else if (code == BankCode.AddedMembers && world.OneIn(2))
        {
            Deploy(BankCode.Original, version: 1, isFaulty: true, new(null, "b", 1, "a new member is in use"));
            Repair(code, version);
        }
        else
        {
            Deploy(BankCode.Original, version: 1, isFaulty: false, transfer);
        }

        cluster.Pay(new(null, "b", 1));
    }

    /// <summary>All programs apply a deposit alike. No check at a start can find a change that only later commands reveal.</summary>
    private void DepositForever()
    {
        if (!world.IsOver)
        {
            _ = cluster.TryPayAsync(new(null, "a", 1));
            world.In(world.Random.Wait(200 * NodeWorld.Millisecond), DepositForever);
        }
    }

    /// <summary>Stops at the first nodes that refuse. The last command before it is one that a faulty program gets wrong.</summary>
    private void Deploy(BankCode code, int version, bool isFaulty, Payment last)
    {
        world.Log($"update: {code}, version {version}, {rollout}");
        foreach (List<BankHost> step in Prepare(last))
        {
            step.ForEach(host => (host.Code, host.Version, host.IsFaulty) = (code, version, isFaulty));
            Restart(step);
            if (rollout == Rollout.OneAtATime && world.OneIn(2))
            {
                _faults.Inject();
            }

            // Changed logic is harmless on a node whose snapshot includes the command.
            cluster.Await(() => IsRefused || cluster.IsReady, "a node neither serves nor refuses");
            if (IsRefused)
            {
                world.Count(code == BankCode.Original ? NodeOccurrence.FaultyRollbackRefused : NodeOccurrence.FaultyUpdateRefused);
                cluster.Pass(world.Pick([1, 8]) * NodeWorld.Second);
                break;
            }

            world.Count(NodeOccurrence.NodeUpdated);
        }

        cluster.Pass(Math.Max(0, _faults.OverAt - world.Now));
    }

    /// <summary>Has the last command acknowledged, and returns the nodes of each step.</summary>
    private List<List<BankHost>> Prepare(Payment last)
    {
        cluster.AwaitReady();
        List<BankHost> followers = cluster.Hosts.FindAll(host => host != cluster.Leader);
        List<BankHost> order = [.. cluster.Hosts.OrderBy(_ => world.Random.Next())];
        if (rollout is Rollout.LaggingFirst or Rollout.EmptyFirst)
        {
            (rollout == Rollout.EmptyFirst ? (Action)order[0].Wipe : order[0].Crash)();
        }
        else if (rollout == Rollout.FollowersAtOnce)
        {
            followers.ForEach(static host => host.Process!.Scheduler.ApplyDelay = 500 * NodeWorld.Millisecond);
        }

        cluster.Pay(last);
        cluster.Pass(world.Pick([0, 0, 3 * NodeWorld.Second]));
        return rollout switch
        {
            Rollout.AllAtOnce => [order],
            Rollout.FollowersAtOnce => [followers, [.. order.Except(followers)]],
            _ => order.ConvertAll<List<BankHost>>(static host => [host]),
        };
    }

    private void Restart(List<BankHost> hosts)
    {
        if (world.OneIn(2))
        {
            Task stopped = Task.WhenAll(hosts.Select(static host => host.Process?.StopAsync() ?? Task.CompletedTask));
            world.Run(2 * NodeWorld.Second, () => stopped.IsCompleted);
        }

        hosts.ForEach(static host => host.Crash());
        hosts.ForEach(host => world.In(world.Random.Between(0, 500 * NodeWorld.Millisecond), host.Start));
    }

    private void Repair(BankCode code, int version)
    {
        world.Log($"update: back to {code}");
        List<BankHost> refused = cluster.Hosts.FindAll(static host => host.IsFaulty);
        Restart(refused);
        refused.ForEach(host => (host.Code, host.Version, host.IsFaulty) = (code, version, false));
        cluster.AwaitReady();
    }

    private void Activate()
    {
        cluster.AwaitReady();
        cluster.Pay(new(null, "b", 1));
        _ = cluster.Leader!.Process!.Node.ActivateVersionAsync(2);
        cluster.Await(() => cluster.Hosts.TrueForAll(static host => host.Status?.ActiveVersion == 2), "the version is not activated");
    }

    /// <summary>Replicas that start from different snapshots may differ afterwards, so only a majority must serve.</summary>
    private void Accept()
    {
        world.Count(NodeOccurrence.ChangedStateAccepted);
        cluster.FollowsHistory = false;
        cluster.Hosts.ForEach(static host => host.AcceptChangedState(10 * NodeWorld.Second));
        Restart(cluster.Hosts);
        cluster.Await(
            () => 2 * cluster.Hosts.Count(static host => host.Status?.IsReady == true) > cluster.Hosts.Count,
            "the accepted state is not served"
        );
    }
}
