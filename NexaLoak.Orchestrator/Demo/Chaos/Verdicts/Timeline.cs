using NexaLoak.Orchestrator.Demo.Chaos.History;

namespace NexaLoak.Orchestrator.Demo.Chaos.Verdicts;

/// <summary>Turns samples into periods. Each result is in the order of time.</summary>
internal static class Timeline
{
    // Nothing is known about a longer gap between samples.
    private const double MaxGapSeconds = 15;

    /// <summary>The samples in the order of time.</summary>
    public static List<T> Sorted<T>(IEnumerable<T> samples)
        where T : Sample
    {
        List<T> sorted = [.. samples];
        sorted.Sort(static (one, other) => one.At.CompareTo(other.At));
        return sorted;
    }

    /// <summary>The periods in which every sample meets a condition, each from its first sample to its last.</summary>
    public static List<Period> While<T>(IEnumerable<T> samples, Func<T, bool> holds)
        where T : Sample
    {
        List<Period> periods = [];
        bool isOpen = false;
        foreach (T sample in Sorted(samples))
        {
            if (!holds(sample))
            {
                isOpen = false;
            }
            else if (isOpen && sample.At - periods[^1].To <= MaxGapSeconds)
            {
                periods[^1] = periods[^1] with { To = sample.At };
            }
            else
            {
                periods.Add(new Period(sample.At, sample.At));
                isOpen = true;
            }
        }

        return periods;
    }

    /// <summary>The periods in which none of the probes loaded a page.</summary>
    public static List<Period> Outages(IEnumerable<PageProbe> probes) => While(probes, probe => !probe.IsLoaded);

    /// <summary>The time that is some seconds earlier. Each fault that reaches into them moves it as far before that fault.</summary>
    public static double Before(double at, double seconds, IEnumerable<FaultPeriod> faults) =>
        faults
            .OrderByDescending(fault => fault.Period.To)
            .Aggregate(at - seconds, (since, fault) =>
                fault.Period.Touches(since, at) ? Math.Min(since, fault.Period.From - seconds) : since
            );

    /// <summary>The periods that lie in both lists.</summary>
    public static List<Period> Intersect(IEnumerable<Period> some, IReadOnlyList<Period> others) =>
        [
            .. some.SelectMany(one =>
                others
                    .Where(other => other.Touches(one.From, one.To))
                    .Select(other => new Period(Math.Max(one.From, other.From), Math.Min(one.To, other.To)))
            ),
        ];

    /// <summary>The sum of the periods' lengths.</summary>
    public static double Total(IEnumerable<Period> periods)
    {
        double seconds = 0;
        foreach (Period period in periods)
        {
            seconds += period.Seconds;
        }

        return seconds;
    }

    /// <summary>The longest period; an empty one if there is none.</summary>
    public static Period Longest(IEnumerable<Period> periods) =>
        periods.Aggregate(new Period(0, 0), (longest, period) => period.Seconds > longest.Seconds ? period : longest);

    /// <summary>A period for a report, with the time that the judge itself stalled in it.</summary>
    public static string Describe(Period period, ChaosHistory history) =>
        Total(Intersect(history.Stalls, [period])) is > 0 and var stalled
            ? FormattableString.Invariant($"{period} (the judge stalled for {stalled:0.0} s of it)")
            : period.ToString();
}
