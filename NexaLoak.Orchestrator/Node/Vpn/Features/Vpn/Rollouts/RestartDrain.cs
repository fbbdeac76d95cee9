using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Vpn.Rollouts;

/// <summary>
/// Drains this server before a planned restart of its engine. As a controller it ends every such drain that no caller holds, including
/// one from before the node was restarted, but not while the engine is starting.
/// </summary>
internal sealed partial class RestartDrain(
    VpnSite site,
    IInboundConnections connections,
    EngineSupervisor engine,
    IStepChecks port,
    FleetState state,
    FleetProposer proposer,
    TimeProvider time,
    ILogger<RestartDrain> logger,
    IEndToEndCheck? checks = null
) : Controller(time, logger)
{
    /// <summary>About as long as resolvers cache the server's address.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // The fleet refuses a drain without telling the sender.
    private static readonly TimeSpan GrantTimeout = TimeSpan.FromSeconds(3);

    private int _leases;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval).When(state, fleet => fleet.RestartDrains.Contains(site.Node));

    /// <summary>Returns when the engine may restart. The server stays drained until the lease is disposed.</summary>
    /// <param name="timeout">The longest wait for connections to end.</param>
    /// <param name="isWanted">Ends the wait by becoming false.</param>
    /// <param name="cancellationToken">Cancels the wait and ends the drain.</param>
    public async Task<Lease> BeginAsync(TimeSpan timeout, Func<FleetData, bool> isWanted, CancellationToken cancellationToken)
    {
        using var waiting = new Lease(this);
        long began = Time.GetTimestamp();

        // Transports such as XHTTP keep the check's connections open, and those would count as users.
        using IDisposable? pause = checks is null ? null : await checks.PauseAsync(cancellationToken);
        if (await ShouldWaitAsync() && await TryDrainAsync(cancellationToken))
        {
            LogDraining(timeout.TotalSeconds);
            while (Time.GetElapsedTime(began) < timeout && await ShouldWaitAsync())
            {
                // Each look at open connections takes a few seconds.
            }
        }

        return new Lease(this);

        async Task<bool> ShouldWaitAsync() =>
            state.View.Fleet is var fleet
            && CommandKinds.IsAgreed(fleet, Command.KindOneofCase.DrainForRestart)
            && fleet.Services.GetValueOrDefault(site.Node) is not ({ IsStopped: true } or { IsDown: true })
            && isWanted(fleet)
            && (await connections.AnyAsync(cancellationToken) || await IsOverloadedAsync());

        // An overloaded server has users, even if none of their connections lasts.
        async Task<bool> IsOverloadedAsync() =>
            Overload.IsReported(state.View.Fleet, site.Node)
            && !await state.WaitAsync(fleet => !Overload.IsReported(fleet, site.Node), Interval, Time, cancellationToken);
    }

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        int run = engine.Runs;
        if (IsReleased() && (!engine.IsStarting || await port.IsListeningAsync(cancellationToken)) && IsReleased())
        {
            proposer.TryForward(new Command { DrainForRestart = new DrainForRestart { IsOver = true } });
        }

        bool IsReleased() => Volatile.Read(ref _leases) == 0 && !engine.IsRestarting && engine.Runs == run;
    }

    private async Task<bool> TryDrainAsync(CancellationToken cancellationToken) =>
        state.View.Fleet.FindServer(site.Node) is { IsDrained: true }
        || (
            proposer.TryForward(new Command { DrainForRestart = new DrainForRestart() })
            && await state.WaitAsync(fleet => fleet.RestartDrains.Contains(site.Node), GrantTimeout, Time, cancellationToken)
        );

    [LoggerMessage(LogLevel.Information, "Waiting up to {Seconds:0} s for connections to end before the VPN engine restarts.")]
    private partial void LogDraining(double seconds);

    /// <summary>Keeps the server drained. Dispose it once.</summary>
    internal sealed class Lease : IDisposable
    {
        private readonly RestartDrain _drain;

        public Lease(RestartDrain drain)
        {
            _drain = drain;
            Interlocked.Increment(ref drain._leases);
        }

        /// <inheritdoc/>
        public void Dispose() => Interlocked.Decrement(ref _drain._leases);
    }
}
