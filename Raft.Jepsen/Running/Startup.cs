using System.Diagnostics;
using Raft.Jepsen.Running.Clients;
using Raft.Jepsen.Running.Processes;

namespace Raft.Jepsen.Running;

/// <summary>Starts the founders, and waits until all of them answer and one leads.</summary>
internal static class Startup
{
    private const int PollMs = 100;

    /// <exception cref="HarnessException">That does not happen in time. The message has the output of a node.</exception>
    public static async Task RunAsync(Cluster cluster, TimeSpan limit, CancellationToken stop)
    {
        await cluster.StartAllAsync().ConfigureAwait(false);
        long began = Stopwatch.GetTimestamp();
        while (await FindDelayAsync(cluster, stop).ConfigureAwait(false) is var (node, problem))
        {
            if (cluster.Nodes.FirstOrDefault(static each => each.HasDied) is { } dead)
            {
                throw new HarnessException(
                    $"Node {dead.Id} ended at its start with code {dead.ExitCode}. The program must keep running, with the Raft settings, "
                        + $"the URL and the Data directory from its environment. {dead.DescribeOutput()}"
                );
            }

            if (Stopwatch.GetElapsedTime(began) > limit)
            {
                throw new HarnessException($"After {limit.TotalSeconds:0.#} s (--start-timeout), {problem} {node.DescribeOutput()}");
            }

            await Task.Delay(PollMs, stop).ConfigureAwait(false);
        }
    }

    /// <returns>What is still missing, and the node that shows it; <c>null</c> if the cluster has started.</returns>
    private static async Task<(NodeProcess Node, string Problem)?> FindDelayAsync(Cluster cluster, CancellationToken stop)
    {
        List<NodeReport> reports = [];
        foreach (NodeProcess node in cluster.Nodes)
        {
            if (await ReadAsync(cluster, node, stop).ConfigureAwait(false) is not { } report)
            {
                string url = $"http://{cluster.ApiOf(node.Id)}{NodeApi.Status}";
                return (node, $"node {node.Id} does not answer at {url}. The program must listen at the URL in the variable URLS.");
            }

            reports.Add(report);
        }

        return reports.Exists(static report => report.IsLeader)
            ? null
            : (cluster.Nodes[0], "no node leads. The program must pass its configuration's Raft section to AddRaft.");
    }

    private static async Task<NodeReport?> ReadAsync(Cluster cluster, NodeProcess node, CancellationToken stop)
    {
        NodeReport? report;
        try
        {
            report = await cluster.Api.RequireReportAsync(cluster.ApiOf(node.Id), stop).ConfigureAwait(false);
        }
        catch (HarnessException error)
        {
            throw new HarnessException($"Node {node.Id}: {error.Message} {node.DescribeOutput()}", error);
        }

        // A node with WaitForAllFounders has no voters at first.
        return report is null || (report.Node == node.Id && (report.Voters.Count == 0 || report.Voters.SequenceEqual(cluster.Ids)))
            ? report
            : throw new HarnessException(
                $"Node {node.Id} reports the ID {report.Node} and the voters {string.Join(", ", report.Voters)}. "
                    + "Remove the program's own values for Raft:NodeId and Raft:Peers, so that those of the harness apply."
            );
    }
}
