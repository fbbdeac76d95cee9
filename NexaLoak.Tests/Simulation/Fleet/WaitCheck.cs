using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>No finding tells the operator for good that there is nothing to do.</summary>
internal sealed partial class WaitCheck(World world)
{
    private static readonly TimeSpan Limit = TimeSpan.FromHours(8);
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(30);

    private Lapse[] _waits = [];
    private TimeSpan _readAt;

    public IEnumerable<Lapse> Find(NodeProcess leader)
    {
        if (world.Now - _readAt >= Interval)
        {
            _readAt = world.Now;
            _waits =
            [
                .. from finding in leader.Get<StatusReader>().Summarize().Problems
                where finding.Level != VerdictLevel.Well && finding.You == Wait.NothingToDo.Text
                select new Lapse(
                    Invariant.WaitsEnd,
                    Figures().Replace(finding.Headline, ""),
                    Limit,
                    $"The status says: {finding.Headline}. {finding.Doing} {finding.You}"
                ),
            ];
        }

        return _waits;
    }

    [GeneratedRegex(@"(?<=^| )\d+")]
    private static partial Regex Figures();
}
