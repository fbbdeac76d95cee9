using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Membership.Leadership;

/// <summary>Which external services each voter can use. Empty while no voter has a failure.</summary>
/// <param name="Voters">The results by name of the voter, each ordered by provider.</param>
internal sealed record ProviderAccess(ImmutableSortedDictionary<string, ImmutableArray<ProviderCheck>> Voters)
{
    /// <summary>The maximum number of providers in one report.</summary>
    public const int MaxChecks = 64;

    /// <summary>No results.</summary>
    public static ProviderAccess None { get; } =
        new(ImmutableSortedDictionary.Create<string, ImmutableArray<ProviderCheck>>(StringComparer.Ordinal));

    /// <summary>Carries out a voter's report.</summary>
    public static Transition Report(FleetData fleet, ReportProviderAccess report, CommandOrigin origin)
    {
        if (fleet.NodeByRaftId(origin.Proposer) is not { } voter)
        {
            return Transition.Refused(fleet, $"No node with Raft ID {origin.Proposer} is registered.");
        }

        if (
            report.Checks.Count > MaxChecks
            || report.Checks.DistinctBy(check => check.Provider).Count() != report.Checks.Count
            || report.Checks.Any(check =>
                check.Provider.Length == 0 || !FleetRules.IsText(check.Provider) || !FleetRules.IsText(check.Error)
            )
        )
        {
            return Transition.Invalid(fleet, "The report has too many providers, repeats one, or has a malformed text.");
        }

        ImmutableArray<ProviderCheck> before = fleet.ProviderAccess.Of(voter);
        ImmutableArray<ProviderCheck> checks =
        [
            .. from check in report.Checks.OrderBy(check => check.Provider, StringComparer.Ordinal)
            let known = before.FirstOrDefault(one => one.Provider == check.Provider && one.IsFailure == (check.Error.Length > 0))
            select new ProviderCheck(check.Provider, check.Error, known?.SinceUnixMs ?? origin.TimeUnixMs),
        ];
        ProviderAccess next = checks.IsEmpty
            ? fleet.ProviderAccess.Without(voter)
            : new ProviderAccess(fleet.ProviderAccess.Voters.SetItem(voter.Name, checks));
        return Transition.Accepted(fleet with { ProviderAccess = next });
    }

    /// <summary>What <see cref="ToRecords"/> was called on.</summary>
    public static ProviderAccess From(IEnumerable<ProviderAccessRecord> records) =>
        new(
            None.Voters.AddRange(
                records.Select(record =>
                    KeyValuePair.Create(
                        record.Node,
                        record.Checks.Select(check => new ProviderCheck(check.Provider, check.Error, check.SinceUnixMs)).ToImmutableArray()
                    )
                )
            )
        );

    /// <summary>A voter's results; none if it has not checked.</summary>
    public ImmutableArray<ProviderCheck> Of(FleetNode voter) => Voters.GetValueOrDefault(voter.Name, []);

    /// <summary>The providers that a voter cannot use.</summary>
    public string[] FailuresOf(FleetNode voter) => [.. Of(voter).Where(check => check.IsFailure).Select(check => check.Provider)];

    /// <summary>The same without a voter's results.</summary>
    public ProviderAccess Without(FleetNode voter) => new(Voters.Remove(voter.Name));

    /// <summary>What a snapshot holds of it.</summary>
    public IEnumerable<ProviderAccessRecord> ToRecords() =>
        Voters.Select(voter => new ProviderAccessRecord { Node = voter.Key, Checks = { voter.Value.Select(ToRecord) } });

    private static ProviderCheckRecord ToRecord(ProviderCheck check) =>
        new()
        {
            Provider = check.Provider,
            Error = check.Error,
            SinceUnixMs = check.SinceUnixMs,
        };
}
