using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Dns.Operations;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Dns;

namespace NexaLoak.Orchestrator.Features.Dns;

/// <summary>Replicates what the leader knows about the served names, when it differs from what the state says.</summary>
internal sealed class DomainReporter(FleetState state, FleetProposer proposer)
{
    /// <summary>Reports on all names, of which the first is the configured one.</summary>
    public async Task ReportAsync(IReadOnlyList<NameTurn> names, ulong term, CancellationToken lost)
    {
        await ReportDomainAsync(names, term, lost).ConfigureAwait(false);
        if (NewRecords(names) is { } report)
        {
            await proposer.ProposeAsync(new Command { ReportRecords = report }, term, lost).ConfigureAwait(false);
        }
    }

    /// <summary>What the state does not say yet about records of others; <c>null</c> when it says all, or when not every node would understand.</summary>
    public ReportRecords? NewRecords(IReadOnlyList<NameTurn> names)
    {
        FleetData fleet = state.View.Fleet;
        return CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ReportRecords) ? NewRecords(names, fleet) : null;
    }

    private async Task ReportDomainAsync(IReadOnlyList<NameTurn> names, ulong term, CancellationToken lost)
    {
        FleetData fleet = state.View.Fleet;
        string error = FailureOf(names)?.Message ?? FailedOn(fleet)?.Note ?? "";
        string frozen = names.Select(name => name.Plan?.Frozen).FirstOrDefault(reason => !string.IsNullOrEmpty(reason))
            ?? (names[0].Plan is null ? fleet.Domain.Frozen : "");
        var report = new ReportDomain { Frozen = FleetRules.ToText(frozen), Error = FleetRules.ToText(error) };
        if (names[0].Content is { } content)
        {
            report.Listing = new DomainListing();
            report.Listing.Published.AddRange(content.OwnedIpv4.DistinctBy(record => record.Address).Select(record => new PublishedRecord
            {
                Address = record.Address,
                Node = record.Owner!.Node,
                Term = record.Owner.Term,
            }));
        }

        if (fleet.Domain.Frozen != report.Frozen || fleet.Domain.Error != report.Error || !IsKnown(fleet, report.Listing))
        {
            await proposer.ProposeAsync(new Command { ReportDomain = report }, term, lost).ConfigureAwait(false);
        }
    }

    private static DnsException? FailureOf(IReadOnlyList<NameTurn> names) => names.Select(name => name.Failure).FirstOrDefault(failure => failure is not null);

    private static Operation? FailedOn(FleetData fleet) => fleet.Operations.Values.FirstOrDefault(operation => operation.State == OperationState.Failed);

    private static bool IsKnown(FleetData fleet, DomainListing? listing) => listing is null || (fleet.Domain.ListedUnixMs != 0
        && fleet.Published.SequenceEqual(
            listing.Published.Select(record => KeyValuePair.Create(record.Address, new PublishedAddress(record.Node, record.Term)))));

    private static ReportRecords? NewRecords(IReadOnlyList<NameTurn> names, FleetData fleet)
    {
        FleetNames known = fleet.Names;

        // What could not be listed now is as it was.
        ImmutableHashSet<string> unlisted = [.. names.Where(name => name.Plan is null).Select(name => name.Name)];
        List<FoundRecord> found =
        [
            .. names.SelectMany(name => name.Plan?.Found ?? [])
                .Where(record => fleet.AcceptsRecordAddress(record.Address))
                .Concat(known.Found.Where(record => unlisted.Contains(record.Name)).Select(record => record with { IsWanted = false }))
                .Take(FleetLimits.FoundRecords)
                .OrderBy(record => record.Name, StringComparer.Ordinal)
                .ThenBy(record => record.Address, StringComparer.Ordinal)
                .ThenBy(record => record.RecordId, StringComparer.Ordinal),
        ];
        ImmutableSortedDictionary<string, string> notes = names.SelectMany(name => name.Plan?.Notes ?? FleetNames.None.Notes)
            .Where(note => fleet.AcceptsRecordAddress(note.Key))
            .Concat(names[0].Plan is null ? known.Notes : [])
            .DistinctBy(note => note.Key)
            .Take(FleetLimits.FoundRecords)
            .ToImmutableSortedDictionary(StringComparer.Ordinal);
        string[] emptied = [.. names.Where(name => name.Plan is { IsEmptied: true }).Select(name => name.Name)];

        DnsException? failure = FailureOf(names);
        bool isFailing = failure is not null || FailedOn(fleet) is not null;
        bool needsOperator = failure is { Failure: not (DnsFailure.Transient or DnsFailure.RateLimited or DnsFailure.Unauthenticated) };
        if (emptied.Length == 0
            && notes.SequenceEqual(known.Notes)
            && found.SequenceEqual(known.Found.Select(record => record with { IsWanted = false }))
            && (isFailing, needsOperator) == (fleet.Domain.FailingSinceUnixMs != 0, fleet.Domain.NeedsOperator))
        {
            return null;
        }

        var report = new ReportRecords { Emptied = { emptied }, Failing = isFailing, NeedsOperator = needsOperator };
        report.Found.AddRange(found.Select(record => record.ToRecord()));
        report.Notes.AddRange(notes.Select(note => new AddressNote { Address = note.Key, Text = note.Value }));
        return report;
    }
}
