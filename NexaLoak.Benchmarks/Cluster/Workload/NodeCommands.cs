using System.Globalization;

namespace NexaLoak.Benchmarks.Cluster.Workload;

/// <summary>
/// The main loop of a measured process: it answers each line of its input with a line of numbers, and exits when its input ends. The client
/// runs in the process, as in an application that embeds a node.
/// </summary>
internal static class NodeCommands
{
    public static async Task ServeAsync(IReadOnlyList<IMeasuredNode> nodes)
    {
        Console.WriteLine("started");
        while (await ReadLineAsync() is { } line)
        {
            double[] answer = await AnswerAsync(line.Split(' '), nodes);
            Console.WriteLine(string.Join(' ', answer.Select(static number => number.ToString(CultureInfo.InvariantCulture))));
        }
    }

    // Console.In.ReadLineAsync would block one of the few threads of the pool.
    private static Task<string?> ReadLineAsync() =>
        Task.Factory.StartNew(Console.ReadLine, default, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private static async Task<double[]> AnswerAsync(string[] request, IReadOnlyList<IMeasuredNode> nodes)
    {
        IMeasuredNode node = nodes.FirstOrDefault(static node => node.Leads) ?? nodes[0];
        return request switch
        {
            ["leads"] => [node.Leads ? 1 : 0],
            ["try"] => [node.Leads && await node.WriteAsync(new byte[16]) ? 1 : 0],
            ["counts"] => [nodes.Sum(static node => node.Syncs), nodes.Sum(static node => node.Messages), node.Snapshots, node.Applied],
            [string verb, string bytes, string amount, string milliseconds] => await LoadAsync(
                node,
                verb,
                Number(bytes),
                Number(amount),
                TimeSpan.FromMilliseconds(Number(milliseconds))
            ),
            _ => throw new ArgumentException($"Unknown request '{request[0]}'.", nameof(request)),
        };
    }

    private static async Task<double[]> LoadAsync(IMeasuredNode node, string verb, int bytes, int amount, TimeSpan time)
    {
        byte[] value = new byte[bytes];
        new Random(1).NextBytes(value);
        uint sequence = 0;
        LoadResult result = verb switch
        {
            "write" => await ClosedLoop.RunAsync(Write, amount, time),
            "rate" => await OpenLoop.RunAsync(Write, amount, time),
            "read" => await ClosedLoop.RunAsync(node.ReadAsync, amount, time),
            _ => throw new ArgumentException($"Unknown load '{verb}'.", nameof(verb)),
        };
        return [result.Answered, result.Seconds, result.P50, result.P99, result.Failed];

        ValueTask<bool> Write() =>
            node.WriteAsync(node.State is null ? value : KeyValueState.CreateCommand(Interlocked.Increment(ref sequence), value));
    }

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
}
