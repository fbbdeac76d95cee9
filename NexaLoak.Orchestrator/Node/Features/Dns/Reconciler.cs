using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Membership.Leadership;
using NexaLoak.Orchestrator.Providers.Dns;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Dns;

/// <summary>
/// While this node leads, keeps the served names in line with the fleet. Without a leader nobody writes, and the domain stays as it is.
/// </summary>
internal sealed partial class Reconciler : LeaderController
{
    private static readonly TimeSpan Instant = TimeSpan.FromMilliseconds(1);

    private readonly FleetState _state;
    private readonly FleetProposer _proposer;
    private readonly IServiceDomains _domains;
    private readonly ReconcilerOptions _options;
    private readonly ProviderErrors _errors;
    private readonly ILoggerFactory _loggers;
    private readonly ILogger<Reconciler> _logger;
    private readonly DomainReporter _reporter;

    /// <summary>Creates the service.</summary>
    public Reconciler(
        IRaft raft,
        FleetState state,
        FleetProposer proposer,
        IServiceDomains domains,
        ReconcilerOptions options,
        ProviderErrors errors,
        TimeProvider time,
        ILoggerFactory loggers)
        : base(raft, time, loggers.CreateLogger<Reconciler>())
    {
        _state = state;
        _proposer = proposer;
        _domains = domains;
        _options = options;
        _errors = errors;
        _loggers = loggers;
        _logger = loggers.CreateLogger<Reconciler>();
        _reporter = new DomainReporter(state, proposer);
    }

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Continuous;

    /// <inheritdoc/>
    protected override TimeSpan InterruptionDelay => _options.RetryInterval;

    private string MainName => _state.View.Fleet.MainName(_domains.Main.Name);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        // Another main name ends the pass, and the next one starts with it.
        IServiceDomain main = _domains.Find(MainName);
        List<NameTurn> names = [CreateTurn(main, isMain: true, term)];
        while (main.Name == MainName)
        {
            string[] served = Others(main.Name);
            names.RemoveAll(name => name.Name != main.Name && !served.Contains(name.Name));
            names.AddRange(served.Except(names.Select(name => name.Name)).Select(name => CreateTurn(name == _state.View.Fleet.Names.Proxied ? _domains.FindProxied(name) : _domains.Find(name), isMain: false, term)));

            // The main name goes first: no other one, which may lie in a zone that does not answer, shall hold it up.
            NameTurn? due = names.Find(name => name.IsDue);
            if (due is null)
            {
                await _reporter.ReportAsync(names, term, lost).ConfigureAwait(false);
                await WaitForWorkAsync(names, main.Name, lost).ConfigureAwait(false);
                continue;
            }

            // Decisions build on everything that earlier leaders committed.
            await Raft.ReadBarrierAsync(ReadConsistency.Leader, lost).ConfigureAwait(false);
            await due.RunAsync(lost).ConfigureAwait(false);
            if (due.Failure is { } failure)
            {
                LogFailure(failure, due.Left);
                if (DnsProbe.MayBeLocal(failure))
                {
                    _errors.Report(ProviderCheck.Dns);
                }
            }
        }
    }

    /// <inheritdoc/>
    protected override void OnLost(ulong term) => LogLost(term);

    private string[] Others(string main)
    {
        FleetNames names = _state.View.Fleet.Names;
        return [.. names.Served.Union(names.Retiring).Remove(main)];
    }

    private bool HaveChanged(List<NameTurn> names, string main) =>
        main != MainName || !Others(main).ToHashSet().SetEquals(names.Select(name => name.Name).Where(name => name != main));

    private NameTurn CreateTurn(IServiceDomain domain, bool isMain, ulong term)
    {
        // A confirmation from before the machine was suspended is an old one.
        var client = new DomainClient(domain, Raft, _options, BootTimeProvider.InPlaceOf(Time));
        var executor = new OperationExecutor(_state, _proposer, client, isMain, _options, _loggers.CreateLogger<OperationExecutor>());
        var round = new ReconcileRound(_state, _proposer, client, executor, _options, _loggers.CreateLogger<ReconcileRound>());
        return new NameTurn(domain.Name, round, _options, term, Time);
    }

    private async Task WaitForWorkAsync(List<NameTurn> names, string main, CancellationToken lost)
    {
        TimeSpan wait = names.Min(name => name.Left);
        await _state.WaitAsync(
            _ => names.Exists(name => name.IsDue) || _reporter.NewRecords(names) is not null || HaveChanged(names, main),
            wait < Instant ? Instant : wait + Instant, Time, lost).ConfigureAwait(false);
        lost.ThrowIfCancellationRequested();
    }

    private void LogFailure(DnsException failure, TimeSpan delay)
    {
        if (failure.Failure is DnsFailure.Transient or DnsFailure.Unauthenticated or DnsFailure.RateLimited)
        {
            LogRetry(failure.Message, delay.TotalSeconds);
        }
        else
        {
            LogHelpNeeded(failure.Message, delay.TotalSeconds);
        }
    }

    [LoggerMessage(LogLevel.Information, "No longer the leader of term {Term}; the next leader takes over DNS updates.")]
    private partial void LogLost(ulong term);

    [LoggerMessage(LogLevel.Warning, "Failed to reconcile the DNS records: {Reason} Retrying in {Seconds:0.#} s.")]
    private partial void LogRetry(string reason, double seconds);

    [LoggerMessage(
        LogLevel.Error, "Failed to reconcile the DNS records; operator action is required: {Reason} Retrying in {Seconds:0.#} s.")]
    private partial void LogHelpNeeded(string reason, double seconds);
}
