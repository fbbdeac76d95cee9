using System.Globalization;

namespace NexaLoak.Benchmarks.Cluster.Measuring;

/// <summary>
/// What a measured process does: it answers each line of its input with a line of numbers, and ends with its input. All libraries' programs do so, and load
/// themselves, as an application does that a node is part of.
/// </summary>
internal static class NodeCommands
{
    // With more in flight, looking for the beat would show in the processor time of a write.
    private const int MostWithBeat = 64;

    public static async Task ServeAsync(IReadOnlyList<IMeasuredNode> nodes)
    {
        Console.WriteLine("started");
        while (await Console.In.ReadLineAsync() is { } line)
        {
            double[] answer = await AnswerAsync(line.Split(' '), nodes);
            Console.WriteLine(string.Join(' ', answer.Select(static number => number.ToString(CultureInfo.InvariantCulture))));
        }
    }

    private static async Task<double[]> AnswerAsync(string[] request, IReadOnlyList<IMeasuredNode> nodes)
    {
        IMeasuredNode node = nodes.FirstOrDefault(static node => node.Leads) ?? nodes[0];
        switch (request)
        {
            case ["leads"]:
                return [node.Leads ? 1 : 0];
            case ["try"]:
                return [node.Leads && await node.WriteAsync(new byte[16]) ? 1 : 0];
            case ["counts"]:
                return [nodes.Sum(static node => node.Syncs), nodes.Sum(static node => node.Messages)];
            case ["write", string bytes, string inFlight, string milliseconds]:
                byte[] command = new byte[Number(bytes)];
                return await LoadAsync(() => node.WriteAsync(command), inFlight, milliseconds, findBeat: Number(inFlight) <= MostWithBeat);
            case ["read", _, string inFlight, string milliseconds]:
                return await LoadAsync(node.ReadAsync, inFlight, milliseconds, findBeat: false);
            default:
                throw new ArgumentException($"'{request[0]}' is nothing to ask for.", nameof(request));
        }
    }

    private static async Task<double[]> LoadAsync(Func<ValueTask<bool>> request, string inFlight, string milliseconds, bool findBeat)
    {
        LoadResult seen = await ClosedLoop.RunAsync(request, Number(inFlight), TimeSpan.FromMilliseconds(Number(milliseconds)), findBeat);
        double[] figures = [seen.Answered, seen.Seconds, seen.P50, seen.P99, seen.Failed];
        return seen.Beat is { } beat ? [.. figures, beat.At, beat.Share, beat.P99Apart] : figures;
    }

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
}
