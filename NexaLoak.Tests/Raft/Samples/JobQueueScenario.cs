using System.Net;
using System.Text.Json;
using NUnit.Framework;

namespace NexaLoak.Tests.Samples;

/// <summary>What the job queue has to stand, as three processes on loopback and a fourth that joins.</summary>
internal sealed class JobQueueScenario : IDisposable
{
    private readonly HttpClient _client = new()
    {
        Timeout = Eventually.Limit, DefaultRequestHeaders = { Authorization = new("Bearer", SampleProcess.AdminToken) },
    };
    private readonly string _data = Directory.CreateTempSubdirectory("job-queue-").FullName;
    private readonly List<SampleProcess> _nodes = [];

    /// <summary>Adds and takes jobs by any node, while the leader is killed and another node joins: each job is there once, and done by one worker.</summary>
    public static async Task RunAsync(string program)
    {
        using var queue = new JobQueueScenario();
        IPEndPoint[] raft = [LoopbackPort.Reserve(), LoopbackPort.Reserve(), LoopbackPort.Reserve()];
        for (int node = 1; node <= raft.Length; node++)
        {
            queue._nodes.Add(new SampleProcess(program, node, raft, LoopbackPort.Reserve(), queue.FolderOf(node)));
        }

        foreach (SampleProcess node in queue._nodes)
        {
            Assert.That((await queue.PostAsync(node, $"/jobs?text=of+{node.ApiAddress.Port}"))?.Text, Is.EqualTo($"of {node.ApiAddress.Port}"));
        }

        // Whichever node is asked, the leader does it.
        IPEndPoint fourth = LoopbackPort.Reserve();
        queue._nodes.Add(new SampleProcess(program, 4, fourth, LoopbackPort.Reserve(), queue.FolderOf(4)));
        string members = await queue.AddVoterAsync(4, fourth);
        Assert.That(members, Does.Contain("\"id\": 4"));
        Assert.That(await queue.PostAsync(queue._nodes[3], "/jobs?text=last"), Is.Not.Null, "the new node serves");

        SampleProcess leader = await queue.FindLeaderAsync();
        queue._nodes.Remove(leader);
        leader.Dispose();
        var taken = new List<Job>();
        for (Job? job; (job = await queue.PostAsync(queue._nodes[taken.Count % 3], $"/jobs/take?worker=w{taken.Count}&seconds=3600")) is not null;)
        {
            taken.Add(job);
        }

        Assert.That(taken.Select(job => job.Id), Is.EqualTo(new long[] { 1, 2, 3, 4 }));
        using HttpResponseMessage wrong = await queue._client.DeleteAsync(new Uri(queue._nodes[0].ApiAddress, "/jobs/1?worker=w1"));
        Assert.That(wrong.StatusCode, Is.EqualTo(HttpStatusCode.Conflict));
        await queue.SendAsync(HttpMethod.Delete, queue._nodes[0], "/jobs/1?worker=w0");
        Job[]? left = Parse<Job[]>(await queue.SendAsync(HttpMethod.Get, queue._nodes[1], "/jobs"));
        Assert.That(left!.Select(job => job.Id), Is.EqualTo(new long[] { 2, 3, 4 }));

        await Eventually.ReadsAsync(
            queue.ReadHealthAsync, static health => health == "Degraded Healthy Healthy", "only the new leader reports the dead voter");
        Assert.That(await queue.SendAsync(HttpMethod.Get, queue._nodes[0], "/metrics"), Does.Contain("raft_log_commit_index"));
        await queue.WorkFromOutsideAsync(program, leader.ApiAddress);
    }

    public void Dispose()
    {
        _nodes.ForEach(static node => node.Dispose());
        _client.Dispose();
        Directory.Delete(_data, recursive: true);
    }

    private static T? Parse<T>(string json) => JsonSerializer.Deserialize<T>(json, JsonSerializerOptions.Web);

    private string FolderOf(int node) => Directory.CreateDirectory(Path.Combine(_data, $"{node}")).FullName;

    /// <summary>The worker's first URL is that of a dead node.</summary>
    private async Task WorkFromOutsideAsync(string program, Uri dead)
    {
        using ProgramRun worker = ProgramRun.StartTree(
            ["dotnet", program, "work", "outside", $"{dead}", .. _nodes.Select(static node => $"{node.ApiAddress}")],
            static line => TestContext.Progress.WriteLine($"worker: {line}"));
        await Eventually.Holds(() => worker.Text.Contains("Jobs in the queue: 3", StringComparison.Ordinal), "the worker reads");
        Assert.That(await SendAsync(HttpMethod.Get, _nodes[1], "/jobs/watch?after=4"), Does.Contain("\"last\":4"));
        await PostAsync(_nodes[1], "/jobs?text=watched");
        await Eventually.Holds(() => worker.Text.Contains("Job 5: watched", StringComparison.Ordinal), "the worker gets the new job");
    }

    private async Task<string> ReadHealthAsync() =>
        string.Join(' ', (await Task.WhenAll(_nodes.Select(node => SendAsync(HttpMethod.Get, node, "/health")))).Order());

    private async Task<Job?> PostAsync(SampleProcess node, string path)
    {
        string answer = await SendAsync(HttpMethod.Post, node, path);
        return answer.Length == 0 ? null : Parse<Job>(answer);
    }

    // An election leaves the outcome unknown (504), and the next leader may still be at the change (409).
    private async Task<string> AddVoterAsync(int id, IPEndPoint address)
    {
        await Eventually.Holds(
            () => _nodes[id - 1].Output.Contains("Application started", StringComparison.Ordinal), "the new node listens");
        bool wasUnknown = false;
        string change = $$"""{"add":[{"id":{{id}},"address":"http://{{address}}"}]}""";
        return await SendUntilAsync(HttpMethod.Patch, _nodes[0], "/raft/members", IsDone, change);

        bool IsDone(HttpStatusCode status, string text)
        {
            wasUnknown |= status == HttpStatusCode.GatewayTimeout;
            return !(wasUnknown && status is HttpStatusCode.GatewayTimeout or HttpStatusCode.Conflict) && IsAnswered(status, text);
        }
    }

    private static bool IsAnswered(HttpStatusCode status, string text)
    {
        Assert.That(status, Is.AnyOf(HttpStatusCode.OK, HttpStatusCode.NoContent, HttpStatusCode.ServiceUnavailable), text);
        return status != HttpStatusCode.ServiceUnavailable;
    }

    /// <summary>The answer, once the process is up. The queue itself waits for a leader.</summary>
    private Task<string> SendAsync(HttpMethod method, SampleProcess node, string path) => SendUntilAsync(method, node, path, IsAnswered);

    private async Task<string> SendUntilAsync(
        HttpMethod method, SampleProcess node, string path, Func<HttpStatusCode, string, bool> isDone, string? body = null)
    {
        string? text = null;
        await Eventually.HoldsAsync(
            async () =>
            {
                try
                {
                    using var request = new HttpRequestMessage(method, new Uri(node.ApiAddress, path));
                    request.Content = body is null ? null : new StringContent(body);
                    using HttpResponseMessage answer = await _client.SendAsync(request);
                    text = await answer.Content.ReadAsStringAsync();
                    return isDone(answer.StatusCode, text);
                }
                catch (HttpRequestException error) when (error.HttpRequestError == HttpRequestError.ConnectionError)
                {
                    return false;
                }
            },
            $"{method} {path} is answered");
        return text!;
    }

    private async Task<SampleProcess> FindLeaderAsync()
    {
        SampleProcess? leader = null;
        await Eventually.HoldsAsync(
            async () =>
            {
                foreach (SampleProcess node in _nodes)
                {
                    string metrics = await SendAsync(HttpMethod.Get, node, "/metrics");
                    leader = metrics.Split('\n').Any(static line => line.StartsWith("raft_role", StringComparison.Ordinal) && line.Split(' ')[1] == "3") ? node : leader;
                }

                return leader is not null;
            },
            "a node leads");
        return leader!;
    }

    private sealed record Job(long Id, string Text, string? Worker);
}
