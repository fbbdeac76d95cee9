using System.Globalization;
using NexaLoak.Orchestrator.Fleet.Dns;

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
                $" The value in {tokenFile} is not a valid API token. Create one at dash.cloudflare.com under My Profile, API Tokens, "
                    + $"with {DnsErrors.Rights} for zone {zone}, and put it there. The Global API Key does not work."),
            CloudflareOutcome.Unauthorized => (
                DnsFailure.Unauthorized,
                $" Give the token in {tokenFile} {DnsErrors.Rights} for zone {zone}, and check its expiry and its IP address filter."),
            CloudflareOutcome.Unauthenticated => (
                DnsFailure.Unauthenticated,
                $" Cloudflare also returns this error during outages: check {DnsErrors.StatusPage}. "
                    + $"If there is none, give the token in {tokenFile} {DnsErrors.Rights} for zone {zone}, and check its expiry."),
            CloudflareOutcome.NotFound => (DnsFailure.NotFound, $" Check that zone {zone} still exists."),
            CloudflareOutcome.RateLimited => (DnsFailure.RateLimited, WaitText(result.RetryAfter)),
            CloudflareOutcome.Quota => (DnsFailure.Quota, $" Delete unused records of zone {zone}, or upgrade its plan."),
            CloudflareOutcome.Validation => (DnsFailure.Invalid, ""),
            _ => (DnsFailure.Transient, ""),
        };
        return new DnsException(failure, $"{DnsErrors.Failed} {task}: {result.Reason}.{remedy}", result.RetryAfter);
    }

    private static string WaitText(TimeSpan? wait)
        => wait is { } time ? string.Create(CultureInfo.InvariantCulture, $" Retrying in {Math.Ceiling(time.TotalSeconds)} s.") : "";
}
