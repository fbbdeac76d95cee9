using System.Net;
using NUnit.Framework;

namespace NexaLoak.Tests.Samples;

/// <summary>What the key-value sample has to stand, as three processes on loopback.</summary>
internal static class KeyValueScenario
{
    private static readonly HttpClient Client = new() { Timeout = TimeSpan.FromSeconds(10) };

    /// <summary>Writes a value, kills the process that took it, reads the value, and again after all processes were started anew.</summary>
    public static async Task RunAsync(string program)
    {
        string data = Directory.CreateTempSubdirectory("key-value-").FullName;
        var processes = new List<SampleProcess>();
        try
        {
            IPEndPoint[] raft = [LoopbackPort.Reserve(), LoopbackPort.Reserve(), LoopbackPort.Reserve()];
            StartAll(processes, program, raft, data);

            SampleProcess leader = await AnyAccepts(
                processes, node => Client.PutAsync(new Uri(node.ApiAddress, "/kv/colour?value=blue"), content: null));
            processes.Remove(leader);
            leader.Dispose();
            await AnyAccepts(processes, ReadColour);

            processes.ForEach(process => process.Dispose());
            processes.Clear();
            StartAll(processes, program, raft, data);
            await AnyAccepts(processes, ReadColour);
        }
        finally
        {
            processes.ForEach(process => process.Dispose());
            Directory.Delete(data, recursive: true);
        }
    }

    private static void StartAll(List<SampleProcess> processes, string program, IPEndPoint[] raft, string data)
    {
        for (int node = 1; node <= raft.Length; node++)
        {
            string folder = Directory.CreateDirectory(Path.Combine(data, $"{node}")).FullName;
            processes.Add(new SampleProcess(program, node, raft, LoopbackPort.Reserve(), folder));
        }
    }

    private static async Task<HttpResponseMessage> ReadColour(SampleProcess node)
    {
        HttpResponseMessage answer = await Client.GetAsync(new Uri(node.ApiAddress, "/kv/colour"));
        if (answer.IsSuccessStatusCode)
        {
            Assert.That(await answer.Content.ReadAsStringAsync(), Is.EqualTo("blue"));
        }

        return answer;
    }

    private static async Task<SampleProcess> AnyAccepts(List<SampleProcess> processes, Func<SampleProcess, Task<HttpResponseMessage>> request)
    {
        SampleProcess? accepted = null;
        int turn = 0;
        await Eventually.HoldsAsync(
            async () =>
            {
                SampleProcess process = processes[turn++ % processes.Count];
                try
                {
                    using HttpResponseMessage answer = await request(process);
                    accepted = answer.IsSuccessStatusCode ? process : null;

                    // On a busy machine the leader may change under the write, which is then said, and it does no harm twice.
                    bool isInDoubt = answer.StatusCode == HttpStatusCode.GatewayTimeout && answer.RequestMessage!.Method == HttpMethod.Put;
                    if (!isInDoubt)
                    {
                        Assert.That(answer.StatusCode, Is.EqualTo(HttpStatusCode.OK).Or.EqualTo(HttpStatusCode.ServiceUnavailable));
                    }
                }
                catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
                {
                    // Not up yet, or without a leader for the moment.
                    accepted = null;
                }

                return accepted is not null;
            },
            "a leader answers");
        return accepted!;
    }
}
