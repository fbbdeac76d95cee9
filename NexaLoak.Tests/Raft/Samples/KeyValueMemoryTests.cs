using System.Net;
using NUnit.Framework;

namespace NexaLoak.Tests.Samples;

/// <summary>The key-value sample under a memory limit.</summary>
[Long]
internal sealed class KeyValueMemoryTests
{
    private const int Keys = 20_000;
    private const int ValueLength = 4_000;

    /// <summary>The values take 153 MiB of a heap that is limited to 256 MiB.</summary>
    [Test]
    public async Task A_state_of_more_than_half_of_the_memory_is_backed_up()
    {
        using var data = new TempDirectory();
        using var node = new SampleProcess(
            KeyValueSampleTests.Program,
            node: 1,
            [$"--Raft:Peers:1=http://{LoopbackPort.Reserve()}", "--Raft:Snapshots:Entries=1000000", "--Raft:MaxSlowDiskTicks=0"],
            LoopbackPort.Reserve(),
            data.Path,
            ["env", "DOTNET_GCHeapHardLimit=0x10000000"]
        );
        using var http = new HttpClient { BaseAddress = node.ApiAddress };
        http.DefaultRequestHeaders.Authorization = new("Bearer", SampleProcess.AdminToken);
        await Eventually.Holds(() => node.Output.Contains("Application started", StringComparison.Ordinal), "the node listens");
        await Eventually.HoldsAsync(async () => await SendAsync(HttpMethod.Get, "/readyz") == HttpStatusCode.OK, "the node is ready");
        await Parallel.ForAsync(0, Keys, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (key, _) =>
            Assert.That(await SendAsync(HttpMethod.Put, $"/kv/{key}?value={new string('x', ValueLength)}"), Is.EqualTo(HttpStatusCode.OK))
        );

        using HttpResponseMessage backup = await http.GetAsync(new Uri("/raft/backup", UriKind.Relative));
        Assert.That(backup.StatusCode, Is.EqualTo(HttpStatusCode.OK), () => node.Output);
        Assert.That(await backup.Content.ReadAsByteArrayAsync(), Has.Length.GreaterThan(Keys * ValueLength));

        async Task<HttpStatusCode> SendAsync(HttpMethod method, string path)
        {
            using var request = new HttpRequestMessage(method, path);
            using HttpResponseMessage response = await http.SendAsync(request);
            return response.StatusCode;
        }
    }
}
