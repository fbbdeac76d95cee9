using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Providers.Dns;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Dns;

/// <summary>
/// Checks that a node with a token file can use the DNS provider. A failure ends the node's first start, when the configuration is the
/// likely cause. A node with data starts regardless, because the fleet needs its vote and its VPN service. It checks in the background once
/// it has caught up, since the fleet may hold a newer token than the file, and shows a refusal in its status.
/// </summary>
internal sealed partial class DomainAccess(
    IServiceDomains domains, IProviderToken token, IRaft raft, FleetState state, DnsAccessReport report, TimeProvider time,
    ILogger<DomainAccess> logger)
    : Controller(time, logger)
{
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(60);

    private bool _isDeferred;
    private (string Token, long Time)? _last;

    /// <inheritdoc/>
    public override Placement Placement => Placement.Voters;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(PollInterval);

    /// <summary>Lists the domain now at a first start, and otherwise schedules the check. Called before the host starts.</summary>
    /// <exception cref="OperatorException">The node must not start.</exception>
    public async Task CheckAsync(bool isFirstStart)
    {
        _isDeferred = !isFirstStart;
        if (isFirstStart && await TryListAsync(CancellationToken.None) is { } failure)
        {
            const string Remedy =
                "A new node must reach the DNS provider at its first start. "
                    + "Check the network and dns.api in the configuration, then start it again.";
            throw new OperatorException(NeedsOperator(failure) ? failure.Message : $"{failure.Message} {Remedy}", failure);
        }
    }

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        if (!_isDeferred)
        {
            Complete();
            return;
        }

        string current = await ReadTokenAsync(cancellationToken);
        if (!raft.Status.IsReady || (_last is { } tried && tried.Token == current && Time.GetElapsedTime(tried.Time) < RetryInterval))
        {
            return;
        }

        DnsException? failure = await TryListAsync(cancellationToken);
        report.Refusal = failure is null or { Failure: DnsFailure.Transient or DnsFailure.RateLimited } ? "" : failure.Message;
        if (failure is null)
        {
            Complete();
            return;
        }

        LogFailure(failure.Message);
        _last = (current, Time.GetTimestamp());
    }

    private static bool NeedsOperator(DnsException failure) =>
        failure.Failure is not (DnsFailure.Transient or DnsFailure.RateLimited or DnsFailure.Unauthenticated);

    // Only to notice a new token. The listing reports why there is none.
    private async Task<string> ReadTokenAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await token.ReadAsync(cancellationToken);
        }
        catch (InvalidDataException)
        {
            return "";
        }
    }

    private async Task<DnsException?> TryListAsync(CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(RequestTimeout);
        try
        {
            await domains.Find(state.View.Fleet.MainName(domains.Main.Name)).ListAsync(timeout.Token);
            return null;
        }
        catch (DnsException failure)
        {
            return failure;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new DnsException(DnsFailure.Transient, $"The DNS provider did not answer within {RequestTimeout.TotalSeconds:0} s.");
        }
    }

    [LoggerMessage(LogLevel.Warning, "Failed to read the DNS records; the node starts anyway: {Trouble}")]
    private partial void LogFailure(string trouble);
}
