using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Dns;

/// <summary>What the leader knows about the fleet's certificates and DNS zones.</summary>
/// <param name="Renewal">The last report on the certificate for all names, which a fleet has until its upgrade is finished.</param>
/// <param name="InactiveZone">The first zone of a served name that is not active; <c>null</c> if there is none.</param>
internal sealed record DomainHealth(CertificateRenewal Renewal, InactiveZone? InactiveZone)
{
    private const int MaxRenewals = 2 * (FleetLimits.ServedNames + FleetLimits.Pools);

    private static readonly ImmutableSortedDictionary<string, CertificateRenewal> NoRenewals = ImmutableSortedDictionary.Create<
        string,
        CertificateRenewal
    >(StringComparer.Ordinal);

    /// <summary>Before the first report.</summary>
    public static DomainHealth None { get; } = new(CertificateRenewal.None, InactiveZone: null);

    /// <summary>The last report on each name's certificate. Read one through <see cref="CertificateRenewal.IfCurrent"/>.</summary>
    public ImmutableSortedDictionary<string, CertificateRenewal> Renewals { get; init; } = NoRenewals;

    /// <summary>Whether each name has its own certificate. Older nodes serve only one, so an upgrade must be finished.</summary>
    public static bool HasSeparateCertificates(FleetData fleet) => CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ReportRenewals);

    /// <summary>All failing renewals as one record, with the earliest times; <see cref="CertificateRenewal.None"/> if none fails.</summary>
    public static CertificateRenewal FailedRenewals(FleetData fleet)
    {
        IEnumerable<CertificateRenewal> all = fleet.DomainHealth.Renewals.Values.Append(fleet.DomainHealth.Renewal);
        CertificateRenewal[] failed = [.. all.Where(renewal => renewal.IfCurrent(fleet).Error.Length > 0)];
        return failed.Length <= 1
            ? failed.FirstOrDefault(CertificateRenewal.None)
            : new CertificateRenewal
            {
                Error = string.Join(' ', failed.Select(renewal => Words.Sentence(renewal.Error)).Distinct()),
                IsTransient = failed.All(renewal => renewal.IsTransient),
                FailingSinceUnixMs = failed.Min(renewal => renewal.FailingSinceUnixMs),
                RetryUnixMs = failed.Min(renewal => renewal.RetryUnixMs),
            };
    }

    /// <summary>Applies the leader's report on the certificates.</summary>
    public static Transition Report(FleetData fleet, ReportRenewals report) =>
        report.Renewals.Count > MaxRenewals
        || report.Renewals.DistinctBy(one => one.Name).Count() != report.Renewals.Count
        || !report.Renewals.All(one => DomainName.IsValid(one.Name) && one.Renewal is not null && IsValid(one.Renewal))
            ? Transition.Invalid(fleet, "The report has a malformed or duplicate entry, or too many entries.")
            : Transition.Accepted(
                fleet with
                {
                    DomainHealth = fleet.DomainHealth with { Renewal = CertificateRenewal.None, Renewals = From(report.Renewals) },
                }
            );

    /// <summary>Applies the leader's report.</summary>
    public static Transition Report(FleetData fleet, ReportDomainHealth report)
    {
        if ((report.Renewal is { } renewal && !IsValid(renewal)) || (report.InactiveZone is { } zone && !IsValid(zone)))
        {
            return Transition.Invalid(fleet, "The report has a malformed text or time.");
        }

        DomainHealth health = fleet.DomainHealth with
        {
            Renewal = report.Renewal is null ? fleet.DomainHealth.Renewal : CertificateRenewal.From(report.Renewal),
            InactiveZone = report.InactiveZone is null ? fleet.DomainHealth.InactiveZone : InactiveZone.From(report.InactiveZone),
        };
        return Transition.Accepted(fleet with { DomainHealth = health });
    }

    /// <summary>The form of <see cref="Renewals"/> in commands and snapshots.</summary>
    public static IEnumerable<NamedRenewalRecord> ToRecords(IReadOnlyDictionary<string, CertificateRenewal> renewals) =>
        renewals.Select(one => new NamedRenewalRecord { Name = one.Key, Renewal = one.Value.ToRecord() });

    /// <summary>The last report on a name's certificate.</summary>
    public CertificateRenewal RenewalOf(string name) => Renewals.GetValueOrDefault(name, CertificateRenewal.None);

    /// <summary>Its form in a snapshot; <c>null</c> while it is empty.</summary>
    public DomainHealthRecord? ToRecord() =>
        this == None
            ? null
            : new()
            {
                Renewal = Renewal.ToRecord(),
                InactiveZone = InactiveZone?.ToRecord(),
                Renewals = { ToRecords(Renewals) },
            };

    /// <summary>The inverse of <see cref="ToRecord"/>.</summary>
    public static DomainHealth From(DomainHealthRecord? record) =>
        new(CertificateRenewal.From(record?.Renewal), InactiveZone.From(record?.InactiveZone)) { Renewals = From(record?.Renewals ?? []) };

    // An empty list gives the same instance, so that the record equals None.
    private static ImmutableSortedDictionary<string, CertificateRenewal> From(IEnumerable<NamedRenewalRecord> records) =>
        records.Aggregate(NoRenewals, (all, one) => all.SetItem(one.Name, CertificateRenewal.From(one.Renewal)));

    private static bool IsValid(CertificateRenewalRecord renewal) =>
        FleetRules.IsText(renewal.Error)
        && FleetRules.IsTime(renewal.SuggestedUnixMs)
        && FleetRules.IsTime(renewal.FailingSinceUnixMs)
        && FleetRules.IsTime(renewal.FailedUnixMs)
        && FleetRules.IsTime(renewal.RetryUnixMs);

    private static bool IsValid(InactiveZoneRecord zone) =>
        FleetRules.IsText(zone.Name) && FleetRules.IsText(zone.Status) && FleetRules.IsText(zone.Remedy);
}
