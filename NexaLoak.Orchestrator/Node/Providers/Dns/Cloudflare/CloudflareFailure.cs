using System.Globalization;

namespace NexaLoak.Orchestrator.Providers.Dns.Cloudflare;

/// <summary>Says what a failed request means, and what to do about it.</summary>
internal static class CloudflareFailure
{
    /// <summary>The failure of a request.</summary>
    /// <param name="result">What came of it.</param>
    /// <param name="task">What Cloudflare did not do: "list the records".</param>
    /// <param name="zone">The zone that it was about.</param>
    /// <param name="tokenFile">Where the token lies.</param>
    public static DnsException Of<T>(CloudflareResult<T> result, string task, string zone, string tokenFile)
        where T : class
    {
        (DnsFailure failure, string remedy) = result.Outcome switch
        {
            CloudflareOutcome.Unauthorized when result.HasError(CloudflareErrorCode.UnableToAuthenticate) => (
                DnsFailure.Unauthorized,
                $" It does not take what {tokenFile} holds for an API token. Make one at dash.cloudflare.com under My Profile, API Tokens, with Zone:Read "
                + $"and DNS:Edit for zone {zone}, and put it there; the Global API Key is none."),
            CloudflareOutcome.Unauthorized => (
                DnsFailure.Unauthorized,
                $" Give the token in {tokenFile} Zone:Read and DNS:Edit for zone {zone}, and check its expiry and its address filter."),
            CloudflareOutcome.Unauthenticated => (
                DnsFailure.Unauthenticated,
                " It also says so during trouble of its own: look at www.cloudflarestatus.com. "
                + $"If that shows none, give the token in {tokenFile} Zone:Read and DNS:Edit for zone {zone}, and check its expiry."),
            CloudflareOutcome.NotFound => (DnsFailure.NotFound, $" Check that zone {zone} still exists."),
            CloudflareOutcome.RateLimited => (DnsFailure.RateLimited, WaitText(result.RetryAfter)),
            CloudflareOutcome.Quota => (DnsFailure.Quota, $" Delete records of zone {zone} that nobody needs, or change its plan."),
            CloudflareOutcome.Validation => (DnsFailure.Invalid, ""),
            _ => (DnsFailure.Transient, ""),
        };
        return new DnsException(failure, $"Cloudflare did not {task}: {result.Reason}.{remedy}", result.RetryAfter);
    }

    private static string WaitText(TimeSpan? wait)
        => wait is { } time ? string.Create(CultureInfo.InvariantCulture, $" Next try in {Math.Ceiling(time.TotalSeconds)} s.") : "";
}
