using Raft.Jepsen.Running.Processes;

namespace Raft.Jepsen.Running.Nemeses;

/// <summary>Kills a node, empties its folder, and starts it again under its old id. The cluster must readmit it by itself.</summary>
internal sealed class RejoinNemesis : Nemesis
{
    private const int PollMs = 50;

    public override string Name => "rejoin";

    protected override Task<bool> StrikeAsync(NemesisContext context, StrikePlan plan, CancellationToken stop)
        => MemberReplacement.ForOneAsync(context, plan, (node, limit) => WipeAsync(context, plan, node, limit), stop);

    private static async Task WipeAsync(NemesisContext context, StrikePlan plan, NodeProcess node, CancellationToken limit)
    {
        // A loss is detected by the members that know the old storage.
        await AwaitSettledAsync(context.Cluster, limit).ConfigureAwait(false);
        context.Recorder.Nemesis("start-rejoin", [node.Id], "emptied, and started under its old id");
        await node.KillAsync().ConfigureAwait(false);
        node.RemoveData();
        await WaitAsync(plan.HoldMs, limit).ConfigureAwait(false);
        await node.StartAsync().ConfigureAwait(false);
        await AwaitSettledAsync(context.Cluster, limit).ConfigureAwait(false);
        context.Recorder.Nemesis("stop-rejoin", [node.Id]);
    }

    /// <summary>Waits until each node has been seen settled. Other faults may never leave all of them so at once.</summary>
    private static async Task AwaitSettledAsync(Cluster cluster, CancellationToken limit)
    {
        HashSet<ulong> waiting = [.. cluster.Ids];
        while (waiting.Count > 0)
        {
            if (limit.IsCancellationRequested)
            {
                throw new MisbehaviourException($"After the faults, nodes {string.Join(", ", waiting)} are not ready or not readmitted.");
            }

            await Task.Delay(PollMs, CancellationToken.None).ConfigureAwait(false);
            var reports = await cluster.ReportsAsync(CancellationToken.None).ConfigureAwait(false);
            waiting.ExceptWith(reports.Where(static report => report.IsSettled).Select(static report => report.Node));
        }
    }
}
