using System.Globalization;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The outcome of a run.</summary>
/// <param name="Scenario">What ran.</param>
/// <param name="Violation">Null if all invariants held.</param>
/// <param name="Timeline">Faults and reactions, in order.</param>
/// <param name="Seen">The names of the faults, commands and incidents that occurred.</param>
/// <param name="History">A hash of the sequence of commands.</param>
/// <param name="Steps">How many steps the run took.</param>
internal sealed record FleetResult(
    FleetScenario Scenario,
    Violation? Violation,
    IReadOnlyList<(TimeSpan At, string Text)> Timeline,
    IReadOnlySet<string> Seen,
    int History,
    int Steps
)
{
    /// <summary>The violation, the command that repeats it, and the end of the timeline without the fleet's founding.</summary>
    public string Describe(int maxLines = 60)
    {
        TimeSpan first = Scenario.Faults.Count > 0 && Scenario.Faults[0].At <= Violation?.At ? Scenario.Faults[0].At : TimeSpan.Zero;
        string supply =
            Scenario.Autoscales ? "autoscaling"
            : Scenario.HasCloud ? "with a cloud"
            : "bought by hand";
        return string.Join(
            '\n',
            [
                $"Seed {Scenario.Seed}: {(Violation is null ? "passed" : $"{Violation.Invariant}: {Violation.Detail}")}",
                $"{Scenario.Servers} servers, {supply}, {Scenario.Faults.Count} faults:",
                .. Scenario.Faults.Select(fault => Line(fault.At, fault.Kind.ToString())).TakeLast(maxLines),
                "Timeline:",
                .. Timeline.Where(line => line.At >= first).TakeLast(maxLines).Select(line => Line(line.At, line.Text)),
            ]
        );
    }

    private static string Line(TimeSpan at, string text) =>
        string.Create(CultureInfo.InvariantCulture, $"  day {at.Days} {at:hh\\:mm\\:ss}  {text}");
}
