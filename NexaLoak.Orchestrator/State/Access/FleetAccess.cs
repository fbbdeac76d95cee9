using System.Collections.Immutable;
using Google.Protobuf;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Access;

/// <summary>Who may use the API, and who changed what.</summary>
internal sealed record FleetAccess
{
    /// <summary>Before the first token and the first change.</summary>
    public static FleetAccess None { get; } = new();

    /// <summary>The tokens by name.</summary>
    public ImmutableSortedDictionary<string, ApiToken> Tokens { get; init; } = ImmutableSortedDictionary.Create<string, ApiToken>(StringComparer.Ordinal);

    /// <summary>The newest changes, the oldest first.</summary>
    public ImmutableList<AuditEntry> Audit { get; init; } = [];

    /// <summary>Changes ever.</summary>
    public ulong Audited { get; init; }

    /// <summary>The requests that came with an idempotency key.</summary>
    public IdempotencyRecords Requests { get; init; } = IdempotencyRecords.None;

    /// <summary>Whether the admin URL serves the dashboard and API v2.</summary>
    public DashboardMode Dashboard { get; init; }

    private bool IsEmpty => Tokens.IsEmpty && Audited == 0 && !Requests.All.Any() && Dashboard == DashboardMode.Off;

    /// <summary>Whether a change was carried out already: it was sent again, because its answer got lost.</summary>
    public bool HasDone(ByteString requestId) => !requestId.IsEmpty && Audit.Exists(entry => entry.RequestId == requestId);

    /// <summary>Adds a change to the audit log.</summary>
    public FleetAccess With(Command done, bool isSecurityEvent) => this with
    {
        Audited = Audited + 1,
        Audit = AuditRetention.Append(Audit, new AuditEntry(
            Audited + 1, done.TimeUnixMs, FleetRules.ToText(done.Author), FleetRules.ToText(done.Action),
            done.RequestId.Length <= FleetLimits.KeyBytes ? done.RequestId : ByteString.Empty, isSecurityEvent)),
    };

    /// <summary>What a snapshot holds of it; <c>null</c> for <see cref="None"/>.</summary>
    public AccessRecord? ToRecord() => IsEmpty ? null : new AccessRecord
    {
        Tokens = { Tokens.Select(token => token.Value.ToRecord(token.Key)) },
        Audit = { Audit.Select(entry => entry.ToRecord()) },
        Audited = Audited,
        Requests = { Requests.All },
        Dashboard = Dashboard,
    };

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static FleetAccess From(AccessRecord? record) => record is null ? None : new FleetAccess
    {
        Tokens = None.Tokens.AddRange(record.Tokens.Select(token => KeyValuePair.Create(token.Name, ApiToken.From(token)))),
        Audit = [.. record.Audit.Select(AuditEntry.From)],
        Audited = record.Audited,
        Requests = IdempotencyRecords.From(record.Requests),
        Dashboard = record.Dashboard,
    };
}
