using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Secrets;

namespace NexaLoak.Orchestrator.Fleet.Dns;

/// <summary>Tells the causes of DNS errors apart. The state has only their texts, in which the provider uses these phrases.</summary>
internal static class DnsErrors
{
    /// <summary>Part of every error about the token.</summary>
    public const string Rights = "Zone:Read and DNS:Edit";

    /// <summary>Part of the error for a provider whose certificate has expired or is not valid yet.</summary>
    public const string OutOfDate = "is not valid at the time of this machine's clock";

    public static FindingKind KindOf(string error) =>
        error.Contains(OutOfDate, StringComparison.Ordinal) ? FindingKind.Validity
        : error.Contains("can't be reached", StringComparison.Ordinal) || error.Contains("did not answer within", StringComparison.Ordinal)
            ? FindingKind.DnsUnreachable
        : FindingKind.DnsProvider;

    /// <summary>The remedy if the provider has refused the token; otherwise <c>null</c>.</summary>
    public static Message? ReplaceToken(string error) =>
        error.Contains(Rights, StringComparison.Ordinal)
            ? Message.Of(
                "replace_token",
                $"Create a Cloudflare token with {Rights:rights}, and run {Advised.SetSecret(SecretNames.Cloudflare):set}."
            )
            : null;
}
