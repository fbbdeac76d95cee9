using Raft.Core.Sessions;
using Raft.Core.StateMachine;

namespace JobQueue;

/// <summary>A process outside the cluster that reads the queue, watches it for new jobs, and does them.</summary>
internal sealed class Worker(HttpClient http, Uri[] nodes)
{
    /// <summary>A node answers a watch within this time even if nothing has changed, so longer silence means that it has failed.</summary>
    public static readonly TimeSpan WatchTime = TimeSpan.FromSeconds(1);

    private int _node;

    public async Task RunAsync(string name)
    {
        await using RaftClient client = RaftClient.Connect(http, nodes.Select(node => new Uri(node, "/commands")));
        var orders = new JsonCommands<Order, Job?>();
        Console.WriteLine($"Jobs in the queue: {(await GetAsync<Job[]>("/jobs")).Length}");
        for (long seen = 0; ; )
        {
            // The position is part of the replicated state, so the watch continues on any node without missing a job.
            Queue queue = await GetAsync<Queue>($"/jobs/watch?after={seen}");
            seen = queue.Last;
            while (!queue.Jobs.IsEmpty && await orders.ProposeAsync(client, new Take(name, Seconds: 10)) is { } job)
            {
                Console.WriteLine($"Job {job.Id}: {job.Text}");
                await orders.ProposeAsync(client, new Finish(job.Id, name));
            }
        }
    }

    /// <summary>A read changes nothing, so it can be repeated on the next node without a session.</summary>
    private async Task<T> GetAsync<T>(string path)
    {
        for (int failures = 0; ; failures++)
        {
            // The limit grows, in case all nodes are only slow.
            using var timeout = new CancellationTokenSource(Math.Min(2 + failures, 10) * WatchTime);
            try
            {
                return (await http.GetFromJsonAsync<T>(new Uri(nodes[_node], path), timeout.Token))!;
            }
            catch (Exception error) when (error is HttpRequestException or IOException or OperationCanceledException)
            {
                await Console.Error.WriteLineAsync($"{nodes[_node]} failed: {error.Message}");
                _node = (_node + 1) % nodes.Length;
                await Task.Delay(TimeSpan.FromMilliseconds(100));
            }
        }
    }
}
