using System.Collections.Immutable;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Health;

/// <summary>A server's latest check results, and the leader's verdict on them.</summary>
internal sealed record ServerChecks
{
    /// <summary>A server that has reported nothing.</summary>
    public static ServerChecks None { get; } = new();

    /// <summary>The results of its last conclusive round.</summary>
    public ImmutableArray<CheckResult> Results { get; init; } = [];

    /// <summary>Whether its last round was inconclusive, so that <see cref="Results"/> may be outdated.</summary>
    public bool IsInconclusive { get; init; }

    /// <summary>Since when it reports that its engine lacks CPU; 0 if it does not.</summary>
    public long OverloadedSinceUnixMs { get; init; }

    /// <summary>What its engine runs with; <c>null</c> before its first report.</summary>
    public AppliedState? Applied { get; init; }

    /// <summary>What keeps it from serving users; <c>null</c> for nothing.</summary>
    public CheckFault? Fault { get; init; }

    /// <summary>The checks that <see cref="ToRecord"/> was called on.</summary>
    public static ServerChecks From(ServerChecksRecord record) =>
        new()
        {
            Results = [.. record.Results.Select(CheckResult.From)],
            IsInconclusive = record.IsInconclusive,
            OverloadedSinceUnixMs = record.OverloadedSinceUnixMs,
            Applied = record.Applied is null ? null : AppliedState.From(record.Applied),
            Fault = record.FaultStage == CheckStage.None ? null : new CheckFault(record.FaultStage, record.FaultDetail),
        };

    /// <summary>The failures that keep users from the server. One target that works is enough for an inbound.</summary>
    /// <param name="counts">Whether a failed check is taken into account.</param>
    public IEnumerable<CheckResult> BlockingFailures(Func<CheckResult, bool> counts) =>
        Results
            .GroupBy(result => (result.Inbound, result.IsRequest ? "" : result.Target))
            .Where(alternatives => alternatives.All(counts))
            .SelectMany(alternatives => alternatives);

    /// <summary>The checks in a snapshot.</summary>
    public ServerChecksRecord ToRecord(string server) =>
        new()
        {
            Name = server,
            Results = { Results.Select(result => result.ToRecord()) },
            IsInconclusive = IsInconclusive,
            OverloadedSinceUnixMs = OverloadedSinceUnixMs,
            Applied = Applied?.ToReport(),
            FaultStage = Fault?.Stage ?? CheckStage.None,
            FaultDetail = Fault?.Detail ?? "",
        };
}
