using System.Globalization;
using System.Text;
using NexaLoak.Benchmarks.Cluster.Floor;
using NexaLoak.Benchmarks.Cluster.Measuring;
using NexaLoak.Benchmarks.Cluster.Own;
using NexaLoak.Benchmarks.Cluster.Peers;

namespace NexaLoak.Benchmarks.Cluster.Reports;

/// <summary>What ours shall reach in each row, and whether it did in this run.</summary>
/// <param name="electionTimeout">The shortest, where fail-overs were measured.</param>
internal sealed class GoalTable(TimeSpan electionTimeout)
{
    private const double Milli = 1_000;
    private const double MostOfFloor = 1.5;
    private const double MostProcessor = 10;
    private const double MostTail = 1_000;
    private const double LeastOfDisk = 0.6;
    private const double MostStart = 1_000_000;
    private const double MostOfElectionTimeout = 1.5;

    /// <summary>A table in Markdown, with a line for each goal of the rows that were measured; empty where there is nothing to compare with.</summary>
    public string Write(IReadOnlyList<Figure> figures)
    {
        string[] lines = [.. figures.GroupBy(static figure => figure.Row).SelectMany(LinesOf)];
        return lines is [] ? "" : new StringBuilder("| | goal | ours | beside | ratio | |\n| --- | --- | --- | --- | --- | --- |\n").AppendJoin('\n', lines).Append('\n').ToString();
    }

    private IEnumerable<string> LinesOf(IGrouping<Row, Figure> row)
    {
        if (row.FirstOrDefault(static figure => figure.System == OwnSystem.Name) is not { } ours)
        {
            // It was left out, which the terminal says.
            return [];
        }

        Figure[] peers = [.. row.Where(static figure => PeerCatalog.Names.Contains(figure.System))];
        Figure? floor = row.FirstOrDefault(static figure => figure.System == FloorSystem.Streams);
        Figure? sockets = row.FirstOrDefault(static figure => figure.System == FloorSystem.Sockets);
        return row.Key switch
        {
            { Kind: RowKind.Write, InFlight: 1 } => [.. BesideFloor(ours, floor), .. Faster(ours, floor, peers, "etcd", 2.5), Tail(ours, floor, "1 ms", MostTail, "")],
            { Kind: RowKind.Write, InFlight: < 256 } => [.. Faster(ours, floor, peers, null, 3), .. TailBesidePeers(ours, floor, peers)],
            { Kind: RowKind.Write } => [.. Faster(ours, floor, peers, null, 4), .. Faster(ours, floor, peers, "etcd", 6), .. row.Key.Payload > 16 ? DiskShare(ours, floor, sockets) : Processor(ours)],
            { Kind: RowKind.Read } => Faster(ours, floor, peers, "etcd", 40),
            { Kind: RowKind.LeaseRead } => [Line(ours, "at least 1,000,000 a second", Rate(ours), "", "", ours.Value.Median >= 1_000_000)],
            { Kind: RowKind.Start } => [Line(ours, "less than a second", Time(ours), "", "", ours.Value.Median < MostStart)],
            _ => [.. FailOver(ours), .. Sooner(ours, peers)],
        };
    }

    private static IEnumerable<string> BesideFloor(Figure ours, Figure? floor)
    {
        if (floor is not null)
        {
            double ratio = ours.P50 / floor.P50;
            yield return Line(ours, "median at most 1.5 times that of a bare write over gRPC streams", Median(ours), Median(floor), Text(ratio, "0.00"), ratio <= MostOfFloor);
        }
    }

    /// <summary>Against one peer, or the fastest.</summary>
    private static IEnumerable<string> Faster(Figure ours, Figure? floor, Figure[] peers, string? name, double factor)
    {
        if (peers.Where(peer => name is null || peer.System == name).MaxBy(static peer => peer.Value.Median) is { } best)
        {
            Spread ratio = Inverse(best.Ratio);
            string goal = $"{Text(factor, "0.#")} times {name ?? "the best peer"}";
            string bound = Bound(floor?.Value.Median / best.Value.Median, "0.0", ratio.Median >= factor);
            yield return Line(ours, goal, Rate(ours), $"{best.System} {Rate(best)}", $"{ratio.ToString("0.0")}{bound}", ratio.Median >= factor);
        }
    }

    private static IEnumerable<string> TailBesidePeers(Figure ours, Figure? floor, Figure[] peers)
        => peers.MaxBy(static peer => peer.Value.Median) is { } best ? [Tail(ours, floor, "the best peer's median", best.P50, $"{best.System} {Median(best)}")] : [];

    private static string Tail(Figure ours, Figure? floor, string goal, double limit, string beside)
    {
        bool met = ours.P99 < limit;
        string apart = !met && ours.Beat is { } beat ? $"; off the host's beat: {Text(beat.P99Apart / limit, "0.00")}" : "";
        return Line(ours, $"99th percentile below {goal}", $"{Text(ours.P99 / Milli, "0.00")} ms", beside, Text(ours.P99 / limit, "0.00") + Bound(floor?.P99 / limit, "0.00", met) + apart, met);
    }

    /// <summary>The disk takes at least what it is given by plain sockets, which write and sync the same bytes three times.</summary>
    private static IEnumerable<string> DiskShare(Figure ours, Figure? floor, Figure? sockets)
    {
        if (sockets is not null)
        {
            Spread share = Inverse(sockets.Ratio);
            bool met = share.Median >= LeastOfDisk;
            yield return Line(ours, "60 % of what the disk takes by plain sockets", Rate(ours), Rate(sockets), share.ToString("0.00") + Bound(floor?.Value.Median / sockets.Value.Median, "0.00", met), met);
        }
    }

    /// <summary>Where a goal is missed, the ratio that the streams would reach if there were nothing else to do.</summary>
    private static string Bound(double? ratio, string format, bool met) => met || ratio is null ? "" : $"; bare streams: {Text(ratio.Value, format)}";

    private static IEnumerable<string> Processor(Figure ours)
        => [Line(ours, "at most 10 µs of processor time a write, of all nodes and the client", $"{Text(ours.Processor, "0.0")} µs", "", "", ours.Processor <= MostProcessor)];

    private IEnumerable<string> FailOver(Figure ours)
    {
        double ratio = ours.Value.Median / electionTimeout.TotalMicroseconds;
        return [Line(ours, "at most 1.5 times the election timeout", Time(ours), $"{electionTimeout.TotalMilliseconds:0} ms", Text(ratio, "0.00"), ratio <= MostOfElectionTimeout)];
    }

    private static IEnumerable<string> Sooner(Figure ours, Figure[] peers)
    {
        if (peers.MinBy(static peer => peer.Value.Median) is { } best)
        {
            yield return Line(ours, "sooner than all peers", Time(ours), $"{best.System} {Time(best)}", best.Ratio.ToString("0.0"), ours.Value.Median < best.Value.Median);
        }
    }

    private static Spread Inverse(Spread ratio) => new(1 / ratio.Median, 1 / ratio.Most, 1 / ratio.Least);

    private static string Line(Figure ours, string goal, string own, string beside, string ratio, bool met)
        => $"| {ours.Row} | {goal} | {own} | {beside} | {ratio} | {(met ? "met" : "**missed**")} |";

    private static string Rate(Figure figure) => $"{figure.Value.Median.ToString("#,0", CultureInfo.InvariantCulture)}/s";

    private static string Median(Figure figure) => $"{Text(figure.P50 / Milli, "0.00")} ms";

    private static string Time(Figure figure) => $"{Text(figure.Value.Median / Milli, "0")} ms";

    private static string Text(double value, string format) => value.ToString(format, CultureInfo.InvariantCulture);
}
