using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Dns;

/// <summary>The progress of the automatic renewal of a certificate. Times are Unix milliseconds.</summary>
internal sealed record CertificateRenewal
{
    /// <summary>Nothing is known, and nothing has failed.</summary>
    public static CertificateRenewal None { get; } = new();

    /// <summary>The result of <see cref="StampOf"/> when the leader recorded this.</summary>
    public long Stamp { get; init; }

    /// <summary>The time chosen from the CA's renewal window; 0 without one.</summary>
    public long SuggestedUnixMs { get; init; }

    /// <summary>Why the last attempt failed; empty if it did not.</summary>
    public string Error { get; init; } = "";

    /// <summary>Whether that failure may end without the operator.</summary>
    public bool IsTransient { get; init; }

    /// <summary>The number of consecutive failures.</summary>
    public uint Failures { get; init; }

    /// <summary>The time of the first of them.</summary>
    public long FailingSinceUnixMs { get; init; }

    /// <summary>The time of the last of them.</summary>
    public long FailedUnixMs { get; init; }

    /// <summary>The earliest time of the next attempt.</summary>
    public long RetryUnixMs { get; init; }

    /// <summary>A number that changes with the certificate, the ACME account, the DNS token and the names.</summary>
    public static long StampOf(FleetData fleet) =>
        SetAt(fleet, RevisionSecrets.Latest(fleet, SecretNames.DomainTls))
        + SetAt(fleet, SecretNames.Acme)
        + SetAt(fleet, SecretNames.Cloudflare)
        + fleet.Names.ChangedUnixMs
        + fleet.Names.Retired.Count;

    /// <summary>This record, or <see cref="None"/> if one of those has changed since.</summary>
    public CertificateRenewal IfCurrent(FleetData fleet) => Stamp == StampOf(fleet) ? this : None;

    /// <summary>Its form in commands and snapshots.</summary>
    public CertificateRenewalRecord ToRecord() =>
        new()
        {
            Stamp = Stamp,
            SuggestedUnixMs = SuggestedUnixMs,
            Error = Error,
            IsTransient = IsTransient,
            Failures = Failures,
            FailingSinceUnixMs = FailingSinceUnixMs,
            FailedUnixMs = FailedUnixMs,
            RetryUnixMs = RetryUnixMs,
        };

    /// <summary>The inverse of <see cref="ToRecord"/>.</summary>
    public static CertificateRenewal From(CertificateRenewalRecord? record) =>
        record is null
            ? None
            : new()
            {
                Stamp = record.Stamp,
                SuggestedUnixMs = record.SuggestedUnixMs,
                Error = record.Error,
                IsTransient = record.IsTransient,
                Failures = record.Failures,
                FailingSinceUnixMs = record.FailingSinceUnixMs,
                FailedUnixMs = record.FailedUnixMs,
                RetryUnixMs = record.RetryUnixMs,
            };

    private static long SetAt(FleetData fleet, string secret) => fleet.Secrets.Secrets.GetValueOrDefault(secret)?.SetUnixMs ?? 0;
}
