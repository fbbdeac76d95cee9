using NexaLoak.Orchestrator.Providers.Certificates;

namespace NexaLoak.Orchestrator.Features.Certificates;

/// <summary>Polls the CA's renewal information (ARI), as often as RFC 9773, section 4.3 allows. Not thread-safe.</summary>
internal sealed partial class RenewalAdvisor(ICertificateAuthority authority, TimeProvider time, ILogger<RenewalAdvisor> logger)
{
    private static readonly TimeSpan MinInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan DefaultInterval = TimeSpan.FromHours(6);
    private static readonly TimeSpan MaxInterval = TimeSpan.FromDays(1);

    private readonly Dictionary<(Uri Directory, string Id), Advice> _advice = [];

    /// <summary>The time that the CA last suggested for a certificate; <c>null</c> if it has not.</summary>
    public async Task<DateTimeOffset?> SuggestAsync(Uri directory, IssuedCertificate? certificate, CancellationToken cancellationToken)
    {
        if (certificate is not { Id: { } id } || certificate.NotAfter <= time.GetUtcNow())
        {
            return null;
        }

        Advice? last = _advice.GetValueOrDefault((directory, id));
        if (last is not null && time.GetElapsedTime(last.Asked) < last.Interval)
        {
            return last.Suggested;
        }

        (DateTimeOffset? suggested, int failures) = (last?.Suggested, last?.Failures ?? 0);
        TimeSpan next;
        try
        {
            RenewalWindow? window = await authority.GetRenewalWindowAsync(directory, id, cancellationToken);
            (suggested, failures) = (window is null ? null : certificate.ChooseIn(window), 0);
            next = window?.RetryAfter ?? DefaultInterval;
        }
        catch (CertificateAuthorityException error)
        {
            LogFailed(error.Message);
            next = error.RetryAfter ?? (error.IsTransient && failures < 8 ? MinInterval * (1 << failures++) : DefaultInterval);
        }

        // Nobody asks about a replaced certificate.
        foreach (
            (Uri, string) replaced in _advice.Where(one => time.GetElapsedTime(one.Value.Asked) > 2 * MaxInterval).Select(one => one.Key)
        )
        {
            _advice.Remove(replaced);
        }

        var interval = TimeSpan.FromTicks(Math.Clamp(next.Ticks, MinInterval.Ticks, MaxInterval.Ticks));
        _advice[(directory, id)] = new Advice(suggested, time.GetTimestamp(), interval, failures);
        return suggested;
    }

    [LoggerMessage(LogLevel.Warning, "Failed to read the CA's renewal information; the renewal time stays as it is: {Reason}")]
    private partial void LogFailed(string reason);

    private sealed record Advice(DateTimeOffset? Suggested, long Asked, TimeSpan Interval, int Failures);
}
