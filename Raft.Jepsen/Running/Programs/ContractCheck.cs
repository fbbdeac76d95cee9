using System.Diagnostics;
using Raft.Jepsen.Histories;
using Raft.Jepsen.Running.Nemeses;
using Raft.Jepsen.Running.Processes;
using Raft.Jepsen.Serving;
using Raft.Jepsen.Workloads;

namespace Raft.Jepsen.Running.Programs;

/// <summary>Tries a user's program before the first fault, so that a mistake in its setup is not taken for a result.</summary>
internal sealed class ContractCheck(Cluster cluster, RunOptions options)
{
    // The history does not have this key.
    private const string Key = "contract-check";

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);

    /// <exception cref="HarnessException">The program does not keep the contract.</exception>
    public async Task RunAsync(CancellationToken stop)
    {
        if (options.Requests.Count == 0)
        {
            await RequireOperationsAsync(stop).ConfigureAwait(false);
        }

        RequireData();
    }

    private async Task RequireOperationsAsync(CancellationToken stop)
    {
        await SendAsync(ClientRequest.Append(Key, 1), stop).ConfigureAwait(false);
        Answer read = await SendAsync(ClientRequest.Read(Key), stop).ConfigureAwait(false);
        if (read.Seen() is not (null or ListValue))
        {
            throw new HarnessException($$"""The read of a list was answered with {{read.Body}}. Answer like {"value":[1,2]}.""");
        }
    }

    /// <summary>Repeats a request until it succeeds. It goes to the leader, because a program need not forward it.</summary>
    private async Task<Answer> SendAsync(ClientRequest request, CancellationToken stop)
    {
        byte[] body = RequestBody.Of(request);
        long began = Stopwatch.GetTimestamp();
        while (true)
        {
            ulong node = (await cluster.LeaderAsync(stop).ConfigureAwait(false))?.Node ?? cluster.Ids[0];
            Answer answer = await cluster
                .PostAsync(node, StoreEndpoints.Operations, body, options.StartTimeout, stop)
                .ConfigureAwait(false);
            if (answer.Outcome == Outcome.Ok)
            {
                return answer;
            }

            if (Stopwatch.GetElapsedTime(began) > options.StartTimeout || cluster.Nodes.Any(static each => each.HasDied))
            {
                string operation = HistoryFields.Of(request.Kind);
                throw new HarnessException(
                    $"No {operation} at POST {StoreEndpoints.Operations} succeeded before the first fault ({answer.Error}). "
                        + $"Correct the endpoint. {cluster.Find(node)!.DescribeOutput()}"
                );
            }

            await Task.Delay(RetryDelay, stop).ConfigureAwait(false);
        }
    }

    private void RequireData()
    {
        if (options.NeedsDisks || options.Nemeses.Any(NemesisCatalog.DiskNames.Contains))
        {
            if (cluster.Nodes.FirstOrDefault(IsEmpty) is { } node)
            {
                throw new HarnessException(
                    $"Node {node.Id} stores nothing in {node.Launch.Data}, so a disk fault would have no effect. "
                        + "Pass the setting 'Data' to UseFasterStorage."
                );
            }
        }

        static bool IsEmpty(NodeProcess node) => !Directory.Exists(node.Data) || !Directory.EnumerateFileSystemEntries(node.Data).Any();
    }
}
