using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Secrets;

namespace NexaLoak.Orchestrator.Fleet.Dns;

/// <summary>
/// Tells the causes of DNS errors apart. The state has only their texts, also those of released versions, so these phrases must stay.
/// </summary>
internal static class DnsErrors
{
    /// <summary>Part of every error about the token.</summary>
    public const string Rights = "Zone:Read and DNS:Edit";

    /// <summary>Part of the error for a provider whose certificate has expired or is not valid yet.</summary>
    public const string OutOfDate = "is not valid at the time of this machine's clock";

    /// <summary>Part of the error for a failed connection.</summary>
    public const string Unreachable = "can't be reached or closed the connection";

    /// <summary>Part of the error for a timeout.</summary>
    public const string Silent = "did not answer within";

    /// <summary>The start of the error for any failed request.</summary>
    public const string Failed = "Cloudflare did not";

    /// <summary>Part of an error that both a refused token and an outage cause.</summary>
    public const string StatusPage = "www.cloudflarestatus.com";

    /// <summary>Part of the reason for a suspension when another fleet has written a record.</summary>
    public const string NewerTerm = "was written in term";

    /// <summary>An unknown text counts as the provider's own error, which no fault of a server absorbs.</summary>
    public static FindingKind KindOf(string error) =>
        Has(error, Rights) ? FindingKind.DnsProvider
        : Has(error, OutOfDate) ? FindingKind.Validity
        : Has(error, Unreachable) || Has(error, Silent) ? FindingKind.DnsUnreachable
        : FindingKind.DnsProvider;

    /// <summary>The remedy if the provider does not answer these servers or refuses the token; otherwise <c>null</c>.</summary>
    public static Message? Remedy(string error, Message servers) =>
        KindOf(error) is FindingKind.DnsUnreachable
            ? Message.Of("reach_provider", $"Check the network of {servers:servers}, and the provider's status: {error:error}")
            : ReplaceToken(error);

    /// <summary>The remedy if the provider has refused the token; otherwise <c>null</c>.</summary>
    public static Message? ReplaceToken(string error) =>
        Has(error, Failed) && Has(error, Rights)
            ? Message.Join(
                " ",
                Has(error, StatusPage) ? Message.Of("unless_outage", $"If {StatusPage:page} shows an outage, wait. Otherwise:") : "",
                Message.Of(
                    "replace_token",
                    $"Create a Cloudflare token with {Rights:rights}, and run {Advised.SetSecret(SecretNames.Cloudflare):set}."
                )
            )
            : null;

    private static bool Has(string error, string phrase) => error.Contains(phrase, StringComparison.Ordinal);
}
