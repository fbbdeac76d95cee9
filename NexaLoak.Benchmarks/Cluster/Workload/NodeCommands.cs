using System.Globalization;

namespace NexaLoak.Benchmarks.Cluster.Workload;

/// <summary>
/// The main loop of a measured process: it answers each line of its input with a line of numbers, and exits when its input ends. The client
/// runs in the process, as in an application that embeds a node.
/// </summary>
internal sealed class NodeCommands
{
    /// <summary>Every load continues the same sequence, so that no value repeats.</summary>
    private (IWriteTarget Target, WriteSequence Sequence)? _writes;

    public static async Task ServeAsync(IReadOnlyList<IMeasuredNode> nodes)
    {
        var commands = new NodeCommands();
        Console.WriteLine("started");
        while (await ReadLineAsync() is { } line)
        {
            double[] answer = await commands.AnswerAsync(line.Split(' '), nodes);
            Console.WriteLine(string.Join(' ', answer.Select(static number => number.ToString(CultureInfo.InvariantCulture))));
        }
    }

    // Console.In.ReadLineAsync would block one of the few threads of the pool.
    private static Task<string?> ReadLineAsync() =>
        Task.Factory.StartNew(Console.ReadLine, default, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private static async Task<double[]> VerifyAsync(IWriteTarget target, WriteSequence sequence)
    {
        Verification result = await sequence.VerifyAsync(target.ReadAsync, target.ValueOf);
        return [result.Keys, result.Wrong];
    }

    private async Task<double[]> AnswerAsync(string[] request, IReadOnlyList<IMeasuredNode> nodes)
    {
        IMeasuredNode node = nodes.FirstOrDefault(static node => node.Leads) ?? nodes[0];
        return request switch
        {
            ["leads"] => [node.Leads ? 1 : 0],
            ["try"] => [node.Leads && await node.WriteAsync(new byte[16]) ? 1 : 0],
            ["counts"] => [nodes.Sum(static node => node.Syncs), nodes.Sum(static node => node.Messages), node.Snapshots, node.Applied],
            ["verify"] when _writes is var (target, sequence) => await VerifyAsync(target, sequence),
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

    private async Task<double[]> LoadAsync(IMeasuredNode node, string verb, int bytes, int amount, TimeSpan time)
    {
        LoadResult result = verb switch
        {
            "write" => await ClosedLoop.RunAsync(CreateWriter(node, bytes), amount, time),
            "rate" => await OpenLoop.RunAsync(CreateWriter(node, bytes), amount, time),
            "read" => await ClosedLoop.RunAsync(node.ReadAsync, amount, time),
            _ => throw new ArgumentException($"Unknown load '{verb}'.", nameof(verb)),
        };
        return [result.Answered, result.Seconds, result.P50, result.P99, result.Failed];
    }

    private Func<ValueTask<bool>> CreateWriter(IMeasuredNode node, int bytes)
    {
        IWriteTarget target = _writes?.Target ?? node.CreateTarget(bytes);
        WriteSequence sequence = _writes?.Sequence ?? new WriteSequence(target.Keys);
        _writes = (target, sequence);
        return () => sequence.SendAsync(target);
    }
}
