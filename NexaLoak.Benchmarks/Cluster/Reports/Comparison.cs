using NexaLoak.Benchmarks.Cluster.Measuring;

namespace NexaLoak.Benchmarks.Cluster.Reports;

/// <summary>All samples of one row.</summary>
internal sealed class Comparison(Row row, Sample[] samples)
{
    public Row Row => row;

    public IEnumerable<string> Systems => samples.Select(static sample => sample.System).Distinct();

    public static Comparison[] Of(IEnumerable<Sample> samples) =>
        [.. samples.GroupBy(static sample => sample.Row).Select(static row => new Comparison(row.Key, [.. row]))];

    /// <summary>The median and range of a system's rounds. A round with several trials counts with their median.</summary>
    public Spread Value(string system) => Spread.Of(ByRound(system).Values);

    public Sample[] SamplesOf(string system) => [.. samples.Where(sample => sample.System == system)];

    /// <summary>
    /// How many times as fast a system is as the best of the others in the same round; <c>null</c> if they have no round in common.
    /// </summary>
    public Spread? Lead(string system, params IEnumerable<string> others)
    {
        ILookup<int, double> rivals = others.SelectMany(ByRound).ToLookup(static round => round.Key, static round => round.Value);
        double[] ratios =
        [
            .. from own in ByRound(system)
            where rivals.Contains(own.Key)
            select row.IsThroughput ? own.Value / rivals[own.Key].Max() : rivals[own.Key].Min() / own.Value,
        ];
        return ratios is [] ? null : Spread.Of(ratios);
    }

    /// <summary>A system's figure divided by its figure in another row; <c>null</c> if the rows have no round in common.</summary>
    public Spread? RelativeTo(Comparison? other, string system, Func<Sample, double> figure)
    {
        double[] ratios =
        [
            .. from own in SamplesOf(system)
            join reference in other?.SamplesOf(system) ?? [] on own.Round equals reference.Round
            select figure(own) / figure(reference),
        ];
        return ratios is [] ? null : Spread.Of(ratios);
    }

    /// <summary>A system's median with its unit, or a dash.</summary>
    public string Format(string system) => Systems.Contains(system) ? Format(Value(system).Median) : "–";

    private string Format(double value) => row.IsTime ? $"{value / 1000:#,0.0} ms" : $"{value:#,0}/s";

    private Dictionary<int, double> ByRound(string system) =>
        SamplesOf(system)
            .GroupBy(static sample => sample.Round, static sample => sample.Value)
            .ToDictionary(static round => round.Key, static round => Spread.Of(round).Median);
}
