using NexaLoak.Orchestrator.Providers.Dns;

namespace NexaLoak.Orchestrator.Features.Dns;

/// <summary>A served name during one leadership: what is known of it, and when it is looked at again.</summary>
internal sealed class NameTurn(string name, ReconcileRound round, ReconcilerOptions options, ulong term, TimeProvider time)
{
    // A write of the previous leader may arrive as late as its time limit allows; look again after that.
    // Cloudflare has no compare-and-set that could reject such a write.
    private TimeSpan _relist = options.RequestTimeout + options.MaxConfirmationAge < options.RelistInterval
        ? options.RequestTimeout + options.MaxConfirmationAge
        : options.RelistInterval;

    private RoundResult _result = RoundResult.Again;
    private long _since = time.GetTimestamp();
    private TimeSpan _wait;
    private uint _failures;

    /// <summary>The name.</summary>
    public string Name => name;

    /// <summary>Its content and the plan that it led to; <c>null</c> before the first listing, and after a failure.</summary>
    public DomainContent? Content => _result.Content;

    /// <summary>The plan without changes that <see cref="Content"/> led to.</summary>
    public DomainPlan? Plan => _result.Plan;

    /// <summary>Why it can't be kept in line now.</summary>
    public DnsException? Failure => _result.Failure;

    /// <summary>Time until it is to be looked at again.</summary>
    public TimeSpan Left => _wait - time.GetElapsedTime(_since);

    /// <summary>True when it is to be looked at now: its time has come, or the fleet has changed such that there is work.</summary>
    public bool IsDue => Left <= TimeSpan.Zero || (_result is { Content: { } content, Plan: { } plan } && round.HasWork(content, plan, term));

    /// <summary>Looks at it, and changes what is to be changed.</summary>
    public async Task RunAsync(CancellationToken lost)
    {
        _result = await round.RunAsync(term, lost).ConfigureAwait(false);
        _since = time.GetTimestamp();
        if (_result.Failure is { } failure)
        {
            _wait = RetryDelay.After(failure, ++_failures, options);
            return;
        }

        _failures = 0;
        _wait = TimeSpan.Zero;
        if (_result.Content is not null)
        {
            _wait = round.UntilRetry(term) is { } retry && retry < _relist ? retry : _relist;
            _relist = options.RelistInterval;
        }
    }
}
