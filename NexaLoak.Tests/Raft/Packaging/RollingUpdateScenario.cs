using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Tests.Samples;
using NUnit.Framework;

namespace NexaLoak.Tests.Packaging;

/// <summary>Replaces the processes of a counter one at a time, while the other two serve writes and linearizable reads.</summary>
internal sealed class RollingUpdateScenario(DirectoryInfo data) : IDisposable
{
    private static readonly int[] All = [0, 1, 2];

    private readonly string[] _peers = [.. All.Select(static i => $"--Raft:Peers:{i + 1}=http://{LoopbackPort.Reserve()}")];
    private readonly Dictionary<int, SampleProcess> _nodes = [];
    private readonly List<SampleProcess> _started = [];
    private readonly HttpClient _http = new();
    private int _acknowledged;

    public async Task RunAsync(string first, string second)
    {
        Array.ForEach(All, node => Start(node, first));
        await Task.WhenAll(All.Select(UntilReadyAsync));
        foreach ((string program, int node) in new[] { second, first, second }.SelectMany(_ => All, (program, node) => (program, node)))
        {
            Task replaced = ReplaceAsync(node, program);
            await Task.WhenAll(All.Except([node]).Select(other => LoadAsync(_nodes[other], replaced)).Append(replaced));
            Assert.That(
                await PostAsync(_nodes[node], "note"),
                Is.EqualTo(program == second ? HttpStatusCode.Conflict : HttpStatusCode.NotFound)
            );
        }

        Assert.That(await PostAsync(_nodes[0], "activate"), Is.EqualTo(HttpStatusCode.OK));
        foreach (SampleProcess node in _nodes.Values)
        {
            Assert.That(await PostAsync(node, "note"), Is.EqualTo(HttpStatusCode.OK));
            Assert.That(await ReadAsync(node), Is.EqualTo($$"""{"count":{{_acknowledged}},"note":"new"}"""));
        }

        Assert.That(_started.Select(static node => node.Output), Has.None.Match("diverged|states differ"));
        await _nodes[0].StopAsync();
        Start(0, first);
        _nodes[0].WaitForFailure();
        Assert.That(_nodes[0].Output, Does.Contain("supports only version 1"));
    }

    public void Dispose()
    {
        _started.ForEach(static node => node.Dispose());
        _http.Dispose();
    }

    private void Start(int node, string program)
    {
        // The long timeouts keep a loaded machine from causing an unplanned election.
        string[] settings =
        [
            .. _peers,
            "--Raft:Snapshots:Entries=50",
            "--Raft:Consensus:TrailingEntries=10",
            "--Raft:Consensus:ElectionTicks=30",
            "--Raft:StopTimeout=00:00:20",
            "--Raft:ChecksumInterval=00:00:01",
        ];
        _started.Add(
            _nodes[node] = new SampleProcess(
                program,
                node + 1,
                settings,
                LoopbackPort.Reserve(),
                data.CreateSubdirectory($"{node}").FullName,
                []
            )
        );
    }

    private async Task ReplaceAsync(int node, string program)
    {
        Assert.That(await _nodes[node].StopAsync(), Is.Zero);
        Start(node, program);
        await UntilReadyAsync(node);
    }

    private async Task UntilReadyAsync(int node)
    {
        await Eventually.Holds(() => _nodes[node].Output.Contains("Application started", StringComparison.Ordinal), "the node listens");
        await Eventually.HoldsAsync(
            async () =>
            {
                using HttpResponseMessage response = await _http.GetAsync(new Uri(_nodes[node].ApiAddress, "readyz"));
                return response.IsSuccessStatusCode;
            },
            "the node is ready"
        );
    }

    private async Task LoadAsync(SampleProcess node, Task until)
    {
        while (!until.IsCompleted)
        {
            Assert.That(await PostAsync(node, "add"), Is.EqualTo(HttpStatusCode.OK));
            int acknowledged = Interlocked.Increment(ref _acknowledged);
            Assert.That((int)JsonNode.Parse(await ReadAsync(node))!["count"]!, Is.AtLeast(acknowledged));
            await Task.Delay(10);
        }
    }

    private Task<string> ReadAsync(SampleProcess node) => _http.GetStringAsync(new Uri(node.ApiAddress, "state"));

    private async Task<HttpStatusCode> PostAsync(SampleProcess node, string path)
    {
        using HttpResponseMessage response = await _http.PostAsync(new Uri(node.ApiAddress, path), content: null);
        return response.StatusCode;
    }
}
