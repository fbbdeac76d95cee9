using System.Globalization;
using System.Text;

namespace NexaLoak.Orchestrator.Demo.Events;

/// <summary>The report of a chaos run.</summary>
/// <param name="Seed">Its seed.</param>
/// <param name="Seconds">How long faults were injected.</param>
/// <param name="Faults">How many faults and operator actions there were.</param>
/// <param name="Verdicts">The checks.</param>
/// <param name="Availability">What each client got.</param>
/// <param name="DnsPercent">The share of the addresses in DNS answers that served.</param>
/// <param name="JudgeStallSeconds">How long the judge itself was stalled in all.</param>
/// <param name="LongestJudgeStallSeconds">Its longest stall.</param>
/// <param name="Unavailable">The faults and clients that this machine lacks a program for.</param>
/// <param name="Chart">The path of the timeline chart.</param>
/// <param name="Log">The path of the nodes' log.</param>
internal sealed record ChaosEvent(
    int Seed,
    int Seconds,
    int Faults,
    IReadOnlyList<ChaosVerdict> Verdicts,
    IReadOnlyList<ClientAvailability> Availability,
    double DnsPercent,
    double JudgeStallSeconds,
    double LongestJudgeStallSeconds,
    IReadOnlyList<string> Unavailable,
    string Chart,
    string Log
) : DemoEvent
{
    /// <inheritdoc/>
    public override string ToString()
    {
        var text = new StringBuilder();
        CultureInfo culture = CultureInfo.InvariantCulture;
        text.Append(culture, $"seed {Seed}: {Faults} faults and operator actions in {Seconds} s");
        foreach (ChaosVerdict verdict in Verdicts)
        {
            text.Append(culture, $"\n  {(verdict.Ok ? "ok" : "FAILED"), -7}{verdict.Name}: {verdict.Measured}");
            text.AppendJoin("", verdict.Violations.Select(line => $"\n           {line}"));
            text.AppendJoin("", verdict.KnownLimits.Select(line => $"\n           known limit: {line}"));
        }

        foreach (ClientAvailability one in Availability)
        {
            text.Append(
                culture,
                $"\n  {one.Client}: {one.Percent} % available, {Plural.Of(one.Pages, "page")}, longest wait {one.LongestWaitSeconds} s"
            );
        }

        text.Append(culture, $"\n  DNS: {DnsPercent} % of the answered addresses served");
        text.Append(culture, $"\n  the judge stalled for {JudgeStallSeconds} s in all, and {LongestJudgeStallSeconds} s at most");
        text.AppendJoin("", Unavailable.Select(line => $"\n  not tested: {line}"));
        return text.Append(culture, $"\n  chart: {Chart}\n  log: {Log}").ToString();
    }
}
