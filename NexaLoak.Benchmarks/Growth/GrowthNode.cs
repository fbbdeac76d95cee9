using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NexaLoak.Benchmarks.Transfers;
using Raft.Core.Consensus;
using Raft.Core.Node;
using Raft.Storage.Faster;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Benchmarks.Growth;

/// <summary>A node with TLS and the default settings. It answers each line of its standard input with a line of numbers.</summary>
internal static class GrowthNode
{
    public const int DocumentBytes = 64 << 10;

    private const int WritesInFlight = 8;

    public static async Task<int> RunAsync(string directory, ulong id, string[] addresses)
    {
        using IHost host = Build(directory, id, addresses);
        await host.StartAsync();
        IRaft raft = host.Services.GetRequiredService<IRaft>();
        var load = new SteadyLoad(raft);
        Console.WriteLine("started");

        // Reading the console blocks, so no pool thread does it.
        while (await Task.Factory.StartNew(Console.ReadLine, TaskCreationOptions.LongRunning) is { } line)
        {
            double[] answer = await AnswerAsync(line.Split(' '), raft, load, host.Services.GetRequiredService<Documents>());
            Console.WriteLine(answer is [] ? "ok" : string.Join(' ', answer.Select(static n => n.ToString(CultureInfo.InvariantCulture))));
        }

        await host.StopAsync();
        return 0;
    }

    private static async Task<double[]> AnswerAsync(string[] request, IRaft raft, SteadyLoad load, Documents documents)
    {
        RaftStatus status = raft.Status;
        switch (request)
        {
            case ["leads"]:
                return [status is { Role: Role.Leader, IsReady: true } ? 1 : 0];
            case ["applied"]:
                return [status.IsReady ? status.AppliedIndex : 0];
            case ["size"]:
                return [documents.Bytes];
            case ["written"]:
                return [WrittenBytes()];
            case ["fill", var count]:
                await FillAsync(raft, int.Parse(count, CultureInfo.InvariantCulture));
                return [];
            case ["load", var rate]:
                load.SetRate(int.Parse(rate, CultureInfo.InvariantCulture));
                return [];
            case ["writes"]:
                (double[] milliseconds, int failed) = load.Take();
                return [milliseconds.Length, failed];
            default:
                throw new ArgumentException($"'{request[0]}' is not a request.", nameof(request));
        }
    }

    private static Task FillAsync(IRaft raft, int count) =>
        Parallel.ForAsync(1, count + 1, new ParallelOptions { MaxDegreeOfParallelism = WritesInFlight }, async (key, token) =>
        {
            byte[] document = new byte[DocumentBytes];
            BitConverter.TryWriteBytes(document, key);
            await raft.ForwardAsync(document, token);
        });

    /// <summary>All that the process has written to storage, as the kernel counts it.</summary>
    private static long WrittenBytes()
    {
        const string Key = "write_bytes:";
        string line = File.ReadLines("/proc/self/io").Single(static line => line.StartsWith(Key, StringComparison.Ordinal));
        return long.Parse(line[Key.Length..], CultureInfo.InvariantCulture);
    }

    private static IHost Build(string directory, ulong id, string[] addresses)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder
            .Services.AddRaft(options =>
            {
                (options.ClusterId, options.NodeId) = (LocalCluster.Id, id);
                options.Tls.Certificate = Path.Combine(directory, $"{id}.crt");
                options.Tls.Key = Path.Combine(directory, $"{id}.key");
                options.Tls.Authority = Path.Combine(directory, "ca.crt");
                foreach ((int index, string address) in addresses.Index())
                {
                    options.Peers[$"{index + 1}"] = address;
                }
            })
            .UseGrpcTransport()
            .UseFasterStorage(Path.Combine(directory, $"{id}"))
            .UseStateMachine<Documents>();
        return builder.Build();
    }
}
