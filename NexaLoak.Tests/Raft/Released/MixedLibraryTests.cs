using System.Net;
using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using NexaLoak.Tests.Samples;
using NUnit.Framework;

namespace NexaLoak.Tests.Released;

/// <summary>Processes of a released key-value sample form one cluster, on the released library and on today's.</summary>
[Platform("Linux")]
[Long]
internal sealed class MixedLibraryTests : IDisposable
{
    private const string Version = "da78977";
    private const string Dictionary = "System.Collections.Immutable.ImmutableDictionary";
    private const string Table = "Raft.Core.StateMachine.Table";

    // More than the entries between snapshots, and no multiple of them, so that a start needs both a snapshot and the log.
    private const int WritesPerStep = 12;

    private static readonly int[] Nodes = [1, 2, 3];

    private static readonly string[] Settings =
    [
        "--Raft:Snapshots:Entries=10",
        "--Raft:Consensus:TrailingEntries=0",
        "--Raft:Consensus:MaxTrailingEntries=0",
        "--Raft:ChecksumInterval=00:00:01",
    ];

    private readonly TempDirectory _folder = new();
    private readonly IPEndPoint[] _peers = [.. Nodes.Select(_ => LoopbackPort.Reserve())];
    private readonly Dictionary<int, SampleProcess> _processes = [];
    private readonly Dictionary<string, string> _acknowledged = [];

    // Without redirects, each node answers from its own state.
    private readonly HttpClient _client = new(new SocketsHttpHandler { AllowAutoRedirect = false })
    {
        Timeout = TimeSpan.FromSeconds(20),
        DefaultRequestHeaders = { Authorization = new AuthenticationHeaderValue("Bearer", SampleProcess.AdminToken) },
    };

    [Test]
    public async Task A_dictionary_becomes_a_table_in_a_rolling_update_and_back()
    {
        string released = await BuildAsync("released", await ReleasedProgram.BuildAsync(Version), Dictionary);
        string today = await BuildAsync("today", AppContext.BaseDirectory, Table);
        Array.ForEach(Nodes, node => Start(node, released, joins: false));
        await WriteAndVerifyAsync();

        // Each wiped node is the only one of its version, so its snapshot comes from the other version, whichever node leads.
        await MoveAsync(1, today);
        await WipeAsync(1, today);
        await MoveAsync(2, today);
        await WipeAsync(3, released);
        await MoveAsync(3, today);
        await MoveAsync(2, released);

        foreach (int node in Nodes)
        {
            await StopAsync(node);
        }
    }

    public void Dispose()
    {
        foreach (SampleProcess process in _processes.Values)
        {
            process.Dispose();
        }

        _client.Dispose();
        _folder.Dispose();
    }

    /// <summary>Builds the released sample with a type of collection, on the assemblies in a directory, and returns the program.</summary>
    private async Task<string> BuildAsync(string name, string library, string collection)
    {
        string project = TempDirectory.Copy(ReleasedVersions.PathOf(Version, "KeyValue"), Path.Combine(_folder.Path, name));
        string store = Path.Combine(project, "KeyValueStore.cs");
        string source = await File.ReadAllTextAsync(store);
        Assert.That(source, Does.Contain(Dictionary));
        await File.WriteAllTextAsync(store, source.Replace(Dictionary, collection, StringComparison.Ordinal));
        await File.WriteAllTextAsync(
            Path.Combine(project, "KeyValue.csproj"),
            $"""
            <Project Sdk="Microsoft.NET.Sdk.Web">
              <PropertyGroup>
                <TargetFramework>net11.0</TargetFramework>
                <Nullable>enable</Nullable>
                <ImplicitUsings>enable</ImplicitUsings>
                <InvariantGlobalization>true</InvariantGlobalization>
                <ServerGarbageCollection>false</ServerGarbageCollection>
              </PropertyGroup>
              <ItemGroup>
                <Reference Include="{Path.Combine(library, "Raft.Core.dll")}" />
                <Reference Include="{Path.Combine(library, "Raft.Storage.Faster.dll")}" />
                <Reference Include="{Path.Combine(library, "Raft.Transport.Grpc.dll")}" />
              </ItemGroup>
            </Project>
            """
        );
        await DotnetCommand.RunAsync(project, "build", "-c", "Release", "-o", "out", "-p:RunAnalyzers=false");
        return Path.Combine(project, "out", "KeyValue.dll");
    }

    private string DataOf(int node) => Path.Combine(_folder.Path, $"data-{node}");

    private void Start(int node, string program, bool joins)
    {
        string[] arguments = [.. _peers.Select((peer, i) => $"--Raft:Peers:{i + 1}=http://{peer}"), $"--Raft:Join={joins}", .. Settings];
        string data = Directory.CreateDirectory(DataOf(node)).FullName;
        _processes.Add(node, new SampleProcess(program, node, arguments, LoopbackPort.Reserve(), data, []));
    }

    /// <summary>Stops a node, and fails if it has ever refused to serve or differed from the others.</summary>
    private async Task StopAsync(int node)
    {
        using SampleProcess process = _processes[node];
        _processes.Remove(node);
        Assert.That(await process.StopAsync(), Is.Zero, $"node {node} stops cleanly");
        Assert.That(process.Output, Does.Not.Match("crit:|is not the majority's|states differ|could not compute its checksum"));
    }

    /// <summary>Restarts a node with a program, and again if it served without a comparison, which can time out under load.</summary>
    private Task MoveAsync(int node, string program) =>
        Eventually.RepeatAsync(
            async () =>
            {
                await StopAsync(node);
                Start(node, program, joins: true);

                // Writes during the start would compact the log, and the leader's snapshot would replace the node's own state.
                await AwaitHealthAsync(node);
                await WriteAndVerifyAsync();
                return !_processes[node].Output.Contains("could not be compared", StringComparison.Ordinal);
            },
            $"node {node} is compared with the others at its start"
        );

    private async Task WipeAsync(int node, string program)
    {
        foreach (int other in Nodes.Except([node]))
        {
            await AwaitStatusAsync(other, status => (ulong)status["baseIndex"]! > 0, "has compacted its log");
        }

        await StopAsync(node);
        TempDirectory.Delete(DataOf(node));
        Start(node, program, joins: true);
        await Eventually.Holds(
            () => _processes[node].Output.Contains("of the leader installed", StringComparison.Ordinal),
            $"node {node} installs a snapshot"
        );
        await WriteAndVerifyAsync();
    }

    /// <summary>Writes through every node, and reads every value that was ever acknowledged from every node.</summary>
    private async Task WriteAndVerifyAsync()
    {
        for (int i = 0; i < WritesPerStep; i++)
        {
            (string key, string value) = ($"key-{_acknowledged.Count}", $"value-{_acknowledged.Count}");
            await RequestAsync(Nodes[i % Nodes.Length], HttpMethod.Put, $"/kv/{key}?value={value}");
            _acknowledged.Add(key, value);
        }

        foreach (int node in Nodes)
        {
            foreach ((string key, string value) in _acknowledged)
            {
                Assert.That(await RequestAsync(node, HttpMethod.Get, $"/kv/{key}"), Is.EqualTo(value), $"{key} on node {node}");
            }

            await AwaitHealthAsync(node);
        }
    }

    private Task<JsonNode> AwaitHealthAsync(int node) =>
        AwaitStatusAsync(node, status => (bool)status["isReady"]! && (string?)status["health"] == "healthy", "is healthy");

    private Task<JsonNode> AwaitStatusAsync(int node, Func<JsonNode, bool> isExpected, string what) =>
        Eventually.ReadsAsync(
            async () => JsonNode.Parse(await RequestAsync(node, HttpMethod.Get, "/raft/status"))!,
            isExpected,
            $"node {node} {what}"
        );

    /// <summary>Repeats a request until the node answers it. A key has only one value, so a repeated write does no harm.</summary>
    private async Task<string> RequestAsync(int node, HttpMethod method, string path)
    {
        string what = $"node {node} answers {method} {path}";
        (HttpStatusCode? status, string body) = await Eventually.ReadsAsync(
            () => SendAsync(method, new Uri(_processes[node].ApiAddress, path)),
            answer => (int?)answer.Status is not (null or 307 or 503 or 504),
            what
        );
        Assert.That(status, Is.EqualTo(HttpStatusCode.OK), $"{what}: {body}");
        return body;
    }

    private async Task<(HttpStatusCode? Status, string Body)> SendAsync(HttpMethod method, Uri address)
    {
        try
        {
            using var request = new HttpRequestMessage(method, address);
            using HttpResponseMessage response = await _client.SendAsync(request);
            return (response.StatusCode, await response.Content.ReadAsStringAsync());
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
        {
            return (null, error.Message);
        }
    }
}
