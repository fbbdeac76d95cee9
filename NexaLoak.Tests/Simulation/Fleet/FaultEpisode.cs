using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>A short run in which the operator watches the status during faults, and from a visit on follows each remedy once.</summary>
internal sealed class FaultEpisode
{
    public static readonly TimeSpan Start = TimeSpan.FromHours(6);

    /// <summary>The longest time between two samples.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    /// <summary>How long after the visit the remedies must have worked. The slowest is an upgrade of seven servers.</summary>
    public static readonly TimeSpan Repairs = TimeSpan.FromMinutes(6);

    private static readonly TimeSpan Calm = TimeSpan.FromMinutes(2);

    // The removal of a compromised server is a new cause: its secrets must be replaced, which the simulated users cannot follow.
    private static readonly string[] AfterSeizure = ["credentials_exposed", "users_exposed", "reality_key_exposed", "may_obey_compromised"];

    private readonly HashSet<(string Headline, string Remedy)> _printed = [];
    private readonly HashSet<string> _followed = [];

    public FaultEpisode(FleetScenario scenario, TimeSpan visit)
    {
        Visit = visit;
        TimeSpan end = visit + Repairs + Calm;
        Result = FleetRun.Run(scenario with { EndsAt = Start + end }, (world, admin) =>
        {
            // A restore may then pick this backup, or the first one, which lacks most servers.
            world.After(Start - Interval, admin.BackUpNow);
            for (TimeSpan after = TimeSpan.Zero; after <= end; after += after.TotalMinutes < 1 ? Interval / 3 : Interval)
            {
                world.After(Start + after, () => Attend(world, admin.Remedies));
            }
        });
    }

    public TimeSpan Visit { get; }

    public FleetResult Result { get; }

    public List<Sample> Samples { get; } = [];

    /// <summary>The remedies that had no helpful step when they were first printed, or when the operator followed them.</summary>
    public List<string> FalseRemedies { get; } = [];

    public Sample AtVisit => Samples.Last(sample => sample.After <= Visit);

    public override string ToString() =>
        string.Join(
            '\n',
            [
                $"{Result.Scenario.Servers} servers",
                .. Result.Scenario.Faults,
                .. Samples.Where((sample, index) => index == 0 || sample.Text != Samples[index - 1].Text),
            ]
        );

    /// <summary>Reads the status on the leader, or else on a voter that the operator can reach.</summary>
    private static Sample Look(World world)
    {
        if (world.Log.Voters.Prepend(world.Log.Leader).FirstOrDefault(voter => voter is { HasNetwork: true }) is not { } asked)
        {
            return new Sample(world.Now - Start, HasSymptom: false, []);
        }

        FleetSummary status = asked.Process!.Get<StatusReader>().Summarize();
        FleetData fleet = asked.Replica.View.Fleet;
        bool hasSymptom =
            !status.Problems.IsEmpty
            || status.Servers.Any(row => row is not { State: ServerState.Healthy, Why: "" })
            || fleet.Domain.Error.Length > 0
            || !fleet.ClockSkews.IsEmpty
            || fleet.Nodes.Values.Any(node => fleet.ProviderAccess.FailuresOf(node).Length > 0);
        string[] ignored = fleet.Membership.Seizures.IsEmpty ? [] : AfterSeizure;
        Verdict[] causes = [.. status.Problems.Where(finding => finding.Cause is null)];
        return new Sample(world.Now - Start, hasSymptom, causes)
        {
            Urgent = [.. causes.Where(cause => cause.Level == VerdictLevel.NeedsYou && !ignored.Contains(cause.Problem.Code))],
        };
    }

    private void Attend(World world, OperatorRemedies remedies)
    {
        Sample sample = Look(world);
        Samples.Add(sample);

        // All are judged before the first one changes the world.
        foreach ((Verdict finding, Action[] steps) in Array.ConvertAll(sample.Urgent, finding => (finding, remedies.StepsOf(finding))))
        {
            bool isDue = sample.After >= Visit && _followed.Add(finding.Headline);
            if ((_printed.Add((finding.Headline, finding.You)) || isDue) && steps is [])
            {
                FalseRemedies.Add($"{sample.After}: {finding.You}");
            }

            if (isDue)
            {
                world.Disturb($"the operator follows the remedy for: {finding.Headline}");
                Array.ForEach(steps, step => step());
            }
        }
    }

    /// <summary>The status at one time. A symptom is any trace of trouble in it or in the fleet's state.</summary>
    internal sealed record Sample(TimeSpan After, bool HasSymptom, Verdict[] Causes)
    {
        /// <summary>The causes that need the operator.</summary>
        public Verdict[] Urgent { get; init; } = [];

        public string Text => string.Join(" | ", Causes.Select(cause => $"{cause.Headline}. {cause.You}"));

        public override string ToString() => $"{After}: {Text}";
    }
}
