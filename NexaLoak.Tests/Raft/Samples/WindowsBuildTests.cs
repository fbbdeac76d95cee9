using System.Net;
using NUnit.Framework;

namespace NexaLoak.Tests.Samples;

/// <summary>The key-value sample for Windows, as three processes under Wine. They use no TLS: Wine 8 cannot import their keys.</summary>
[Nightly]
public sealed class WindowsBuildTests : IDisposable
{
    // The values fill three log files of 16 MiB, because a compacted file keeps its name until the log reuses it.
    private const int Keys = 7500;
    private const int ValueBytes = 7000;

    private readonly HttpClient _client = new() { Timeout = Eventually.Limit };
    private readonly TempDirectory _directory = new();
    private readonly IPEndPoint[] _raft = [LoopbackPort.Reserve(), LoopbackPort.Reserve(), LoopbackPort.Reserve()];
    private readonly IPEndPoint[] _api = [LoopbackPort.Reserve(), LoopbackPort.Reserve(), LoopbackPort.Reserve()];

    [Test]
    public async Task Three_nodes_compact_their_logs_install_a_snapshot_and_keep_every_write_when_all_are_killed()
    {
        Prerequisites.Program("wine");
        await using var wine = new WinePrefix();
        await wine.SetUpAsync();
        await PublishAsync();
        using (
            SampleProcess first = Start(wine, 0),
                second = Start(wine, 1)
        )
        {
            using (Start(wine, 2))
            {
                await PutAsync(0);
                await AssertHasAsync(2, 0);
            }

            Assert.That(FirstLogFiles(), Has.Length.EqualTo(3));
            await Parallel.ForAsync(1, Keys, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (key, _) => await PutAsync(key));
            await Eventually.Holds(() => FirstLogFiles().Length == 1, "the two running nodes reuse or remove their first log file");

            using SampleProcess third = Start(wine, 2);
            await Eventually.Holds(() => third.Output.Contains("of the leader installed"), "the third node installs a snapshot");
            await PutAsync(Keys);
            Assert.That(first.Output, Does.Contain("uses the portable disk layer").And.Contain(@"Storage in Z:\"));
            Assert.That(first.Output + second.Output + third.Output, Does.Not.Contain("fail:").And.Not.Contain("crit:"));
        }

        using (
            SampleProcess first = Start(wine, 0),
                second = Start(wine, 1),
                third = Start(wine, 2)
        )
        {
            await Parallel.ForAsync(0, 3 * (Keys + 1), async (turn, _) => await AssertHasAsync(turn % 3, turn / 3));
        }
    }

    public void Dispose()
    {
        _client.Dispose();
        _directory.Dispose();
    }

    private static string ValueOf(int key) => $"{key}".PadRight(ValueBytes, (char)('a' + (key % 26)));

    // The build has intermediate files and lock files of its own, so that it leaves those of the tests alone.
    private Task<string> PublishAsync() =>
        DotnetCommand.RunAsync(
            Repository.Root,
            [
                .. "publish docs/samples/KeyValue -c Release -r win-x64 --self-contained --disable-build-servers".Split(' '),
                .. "-p:NuGetLockFilePath=obj/windows.lock.json -p:RestoreLockedMode=false".Split(' '),
                $"--artifacts-path={_directory.Path}/build",
                $"--output={_directory.Path}/program",
            ]
        );

    private string[] FirstLogFiles() => Directory.GetFiles($"{_directory.Path}/data", "log.0", SearchOption.AllDirectories);

    private SampleProcess Start(WinePrefix wine, int node)
    {
        string data = Directory.CreateDirectory($"{_directory.Path}/data/{node}").FullName;
        string[] settings =
        [
            .. _raft.Select((address, i) => $"--Raft:Peers:{i + 1}=http://{address}"),
            "--Raft:Snapshots:Entries=1000",
            "--Raft:Consensus:TrailingEntries=10",
        ];
        return new SampleProcess($"{_directory.Path}/program/KeyValue.exe", node + 1, settings, _api[node], data, wine.Variables);
    }

    private Task<string> PutAsync(int key) => SendAsync(HttpMethod.Put, key % 2, $"/kv/{key}?value={ValueOf(key)}");

    private async Task AssertHasAsync(int node, int key) =>
        Assert.That(await SendAsync(HttpMethod.Get, node, $"/kv/{key}"), Is.EqualTo(ValueOf(key)), $"key {key} on node {node + 1}");

    // Waits until the node listens and has a leader. An election leaves the outcome of a write unknown (504), and it does no harm twice.
    private async Task<string> SendAsync(HttpMethod method, int node, string path)
    {
        string text = "";
        await Eventually.HoldsAsync(
            async () =>
            {
                try
                {
                    using var request = new HttpRequestMessage(method, $"http://{_api[node]}{path}");
                    using HttpResponseMessage response = await _client.SendAsync(request);
                    text = await response.Content.ReadAsStringAsync();
                    Assert.That((int)response.StatusCode, Is.AnyOf(200, 503, 504), $"{method} {path.Split('?')[0]}: {text}");
                    return response.IsSuccessStatusCode;
                }
                catch (HttpRequestException error) when (error.HttpRequestError == HttpRequestError.ConnectionError)
                {
                    return false;
                }
            },
            $"node {node + 1} answers a {method}"
        );
        return text;
    }
}
