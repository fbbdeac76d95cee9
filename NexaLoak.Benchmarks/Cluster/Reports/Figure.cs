using NexaLoak.Benchmarks.Cluster.Measuring;

namespace NexaLoak.Benchmarks.Cluster.Reports;

/// <summary>What the rounds of one system in one row come to.</summary>
/// <param name="Row">What was measured.</param>
/// <param name="System">Whose.</param>
/// <param name="Value">Operations a second, or the one time in microseconds.</param>
/// <param name="Ratio">That beside ours in the same round, whatever the machine did meanwhile.</param>
/// <param name="P50">Median of the rounds' medians, in microseconds.</param>
/// <param name="P99">Median of what one request of a hundred exceeds, in microseconds.</param>
/// <param name="Processor">Median of processor time an operation, in microseconds.</param>
/// <param name="Syncs">Median of syncs an operation.</param>
/// <param name="Messages">Median of messages an operation.</param>
/// <param name="Repeated">Runs that did not count.</param>
/// <param name="Beat">Medians, where it was looked for.</param>
internal sealed record Figure(
    Row Row, string System, Spread Value, Spread Ratio, double P50, double P99, double Processor, double Syncs, double Messages, int Repeated, HostBeat? Beat)
{
    /// <summary>Sums up measurements. The first system of a row is ours.</summary>
    public static IReadOnlyList<Figure> Of(IReadOnlyList<Sample> samples, IEnumerable<string> systems) =>
    [
        .. from row in samples.GroupBy(static sample => sample.Row)
           let own = row.Where(sample => sample.System == systems.First()).ToDictionary(static sample => sample.Round, ValueOf)
           from system in systems
           let rounds = row.Where(sample => sample.System == system).ToArray()
           where rounds.Length > 0
           select new Figure(
               row.Key,
               system,
               Spread.Of(rounds.Select(ValueOf)),
               Spread.Of(rounds.Select(sample => ValueOf(sample) / own.GetValueOrDefault(sample.Round, double.NaN))),
               Spread.Of(rounds.Select(static sample => sample.P50)).Median,
               Spread.Of(rounds.Select(static sample => sample.P99)).Median,
               Spread.Of(rounds.Select(static sample => sample.Processor)).Median,
               Spread.Of(rounds.Select(static sample => sample.Syncs)).Median,
               Spread.Of(rounds.Select(static sample => sample.Messages)).Median,
               rounds.Sum(static sample => sample.Repeated),
               MedianOf([.. rounds.Select(static sample => sample.Beat).OfType<HostBeat>()])),
    ];

    private static HostBeat? MedianOf(HostBeat[] rounds)
    {
        return rounds is [] ? null : new HostBeat(Median(static beat => beat.At), Median(static beat => beat.Share), Median(static beat => beat.P99Apart));

        double Median(Func<HostBeat, double> figure) => Spread.Of(rounds.Select(figure)).Median;
    }

    private static double ValueOf(Sample sample) => sample.Row.IsSingle ? sample.P50 : sample.Rate;
}
