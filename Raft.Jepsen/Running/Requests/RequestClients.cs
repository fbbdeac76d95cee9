using System.Collections.Concurrent;
using Raft.Jepsen.Histories;
using Raft.Jepsen.Simulation;
using Raft.Jepsen.Workloads;

namespace Raft.Jepsen.Running.Requests;

/// <summary>
/// Sends the <c>--request</c>s in place of a workload. The harness does not know what they mean, so the program's rules judge them.
/// </summary>
/// <param name="templates">The requests, which are equally likely.</param>
/// <param name="cluster">The nodes.</param>
/// <param name="load">Has the rate and the clock, and tells the nemeses that the cluster works.</param>
/// <param name="streams">The run's random numbers.</param>
internal sealed class RequestClients(IReadOnlyList<RequestTemplate> templates, Cluster cluster, Load load, RandomStreams streams)
{
    private const int RequestsPerNode = 20;

    private readonly ConcurrentQueue<SentRequest> _sent = new();
    private long _issued;

    /// <summary>The requests that have ended.</summary>
    public IReadOnlyList<SentRequest> Sent => [.. _sent.OrderBy(static request => request.SentNs)];

    /// <summary>Runs until told to stop. Each client first ends its current request.</summary>
    public Task RunAsync(CancellationToken stop) =>
        Task.WhenAll(Enumerable.Range(0, load.Options.Concurrency).Select(client => RunClientAsync(client, stop)));

    /// <summary>How much was tested before the faults ended. Refusals are normal here, so no share of the writes has to succeed.</summary>
    public RunCoverage CoverageUntil(long endNs, IReadOnlyDictionary<string, int> strikes)
    {
        SentRequest[] sent = [.. _sent.Where(request => request.SentNs < endNs)];
        return new RunCoverage(Count(isRead: true, required: 0), Count(isRead: false, RunCoverage.MinOk), RunCoverage.MissingOf(strikes))
        {
            FailedRequests =
            [
                .. templates.Except(sent.Where(static each => each.IsOk).Select(static each => each.Template)).Select(each => $"{each}"),
            ],
        };

        RunCoverage.Count Count(bool isRead, int required) =>
            new(
                sent.Count(each => each.Template.IsRead == isRead && each.IsOk),
                sent.Count(each => each.Template.IsRead == isRead),
                required
            );
    }

    /// <summary>For each template, how often each status was the response.</summary>
    public Dictionary<string, Dictionary<string, int>> CountStatuses() =>
        templates
            .Distinct()
            .ToDictionary(
                static template => $"{template}",
                template =>
                    _sent
                        .Where(request => request.Template == template)
                        .CountBy(static request => request.Answer.Status is { } status ? $"{status}" : "none")
                        .OrderBy(static count => count.Key, StringComparer.Ordinal)
                        .ToDictionary()
            );

    private async Task RunClientAsync(int client, CancellationToken stop)
    {
        RandomStream random = streams.Open(RandomPurpose.Client, client);
        ulong node = 0;
        while (!stop.IsCancellationRequested)
        {
            Task pause = Task.Delay(load.Options.DrawPause(random), stop);
            ulong[] nodes = cluster.Ids;
            ulong other = nodes[random.Below(nodes.Length)];
            node = random.Below(RequestsPerNode) == 0 || !nodes.Contains(node) ? other : node;

            // A client that stayed with a suspended or isolated node would leave the others idle.
            node = await SendAsync(templates[random.Below(templates.Count)], client, node, random).ConfigureAwait(false) ? node : 0;
            await pause.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <returns>Whether the service has decided on the request, even if it has refused it.</returns>
    private async Task<bool> SendAsync(RequestTemplate template, int client, ulong node, RandomStream random)
    {
        RequestTemplate request = template.Draw(random, ref _issued);
        HistoryRecorder clock = load.Recorder;
        long began = clock.ElapsedNs;
        Answer answer = await cluster.Api.RequestAndLingerAsync(cluster.ApiOf(node), request, Load.AnswerLimit).ConfigureAwait(false);
        _sent.Enqueue(new SentRequest(template, $"{request}", client, node, began, clock.ElapsedNs, answer));
        bool isDecided = answer.Status is not (null or 307 or 503 or 504);
        if (isDecided && !template.IsRead)
        {
            load.Acknowledge();
        }

        return isDecided;
    }
}
