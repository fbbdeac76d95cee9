using System.Globalization;
using System.Net;
using NUnit.Framework;

namespace NexaLoak.Tests.Samples;

/// <summary>Three processes of the SQLite sample on loopback. Nodes are numbered from 0, and keep their addresses.</summary>
internal sealed class SqliteCluster(params string[] settings) : IDisposable
{
    public const int Size = 3;

    // The variable names a published SqliteJournal.dll.
    private static readonly string Program = Environment.GetEnvironmentVariable("RAFT_SQLITE_PROGRAM")
        ?? Path.Combine(Repository.Root, $"docs/samples/SqliteJournal/bin/{Repository.Configuration}/net11.0/SqliteJournal.dll");

    private readonly HttpClient _client = new(new SocketsHttpHandler { AllowAutoRedirect = false }) { Timeout = TimeSpan.FromSeconds(20) };
    private readonly string _data = Directory.CreateTempSubdirectory("sqlite-sample-").FullName;
    private readonly IPEndPoint[] _raft = [.. Enumerable.Range(0, Size).Select(_ => LoopbackPort.Reserve())];
    private readonly IPEndPoint[] _api = [.. Enumerable.Range(0, Size).Select(_ => LoopbackPort.Reserve())];
    private readonly SampleProcess?[] _processes = new SampleProcess?[Size];

    /// <summary>A command line that runs each process.</summary>
    public string[] Wrapper { get; init; } = [];

    /// <summary>How many of the killed processes had installed a leader's snapshot.</summary>
    public int SnapshotsInstalled { get; private set; }

    public long DatabaseBytes(int node) => new FileInfo(Path.Combine(_data, $"{node}", "journal.db")).Length;

    public void Start(int node)
    {
        string directory = Directory.CreateDirectory(Path.Combine(_data, $"{node}")).FullName;
        string[] arguments = [.. _raft.Select((address, i) => $"--Raft:Peers:{i + 1}=http://{address}"), .. settings];
        _processes[node] = new SampleProcess(Program, node + 1, arguments, _api[node], directory, Wrapper);
    }

    /// <summary>Sends SIGKILL, and fails if the node had stopped by itself.</summary>
    public void Kill(int node)
    {
        using SampleProcess process = _processes[node]!;
        _processes[node] = null;
        process.Kill();
        Assert.That(process.Output, Does.Not.Contain("crit:").And.Not.Contain("Unhandled exception"));
        SnapshotsInstalled += process.Output.Contains("of the leader installed", StringComparison.Ordinal) ? 1 : 0;
    }

    /// <summary>The number of the new line, or <c>null</c> if the outcome is unknown.</summary>
    public async Task<long?> TryAppendAsync(int node, string text)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"http://{_api[node]}/lines") { Content = new StringContent(text) };
        using HttpResponseMessage? response = await TrySendAsync(request);
        return response is null ? null : long.Parse(await response.Content.ReadAsStringAsync(), CultureInfo.InvariantCulture);
    }

    /// <summary>Waits until the node serves a linearizable read of the lines after a number.</summary>
    public async Task<Line[]> ReadAsync(int node, long after, TimeSpan? limit = null)
    {
        Line[]? lines = null;
        await Eventually.HoldsAsync(
            async () =>
            {
                using var request = new HttpRequestMessage(HttpMethod.Get, $"http://{_api[node]}/lines?after={after}");
                using HttpResponseMessage? response = await TrySendAsync(request);
                lines = response is null ? null : await response.Content.ReadFromJsonAsync<Line[]>();
                return lines is not null;
            },
            $"node {node + 1} serves a read",
            limit
        );
        return lines!;
    }

    public async Task<List<Line>> ReadAllAsync(int node)
    {
        List<Line> lines = [];
        while (await ReadAsync(node, lines.Count == 0 ? 0 : lines[^1].Number) is { Length: > 0 } page)
        {
            lines.AddRange(page);
        }

        return lines;
    }

    public void Dispose()
    {
        Array.ForEach(_processes, process => process?.Dispose());
        _client.Dispose();
        Directory.Delete(_data, recursive: true);
    }

    private async Task<HttpResponseMessage?> TrySendAsync(HttpRequestMessage request)
    {
        HttpResponseMessage response;
        try
        {
            response = await _client.SendAsync(request);
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException or System.Net.Sockets.SocketException)
        {
            // The process is down, or was killed during the request.
            return null;
        }

        if (response.IsSuccessStatusCode)
        {
            return response;
        }

        using (response)
        {
            Assert.That((int)response.StatusCode, Is.AnyOf(307, 503, 504));
            return null;
        }
    }

    internal sealed record Line(long Number, string Text);
}
