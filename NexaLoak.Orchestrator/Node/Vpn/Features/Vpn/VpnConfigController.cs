using System.Text;
using NexaLoak.Orchestrator.Features.Vpn.Accounts;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Planning;
using NexaLoak.Orchestrator.Features.Vpn.Rollouts;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Server;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Vpn;

/// <summary>
/// Carries out the steps of <see cref="EnginePlanner"/>, one in each pass. The last config stays on the disk, so that a server without a
/// leader serves as before.
/// </summary>
internal sealed partial class VpnConfigController(
    VpnSite site, ConfigApplier config, VersionTrial versions, RunningUsers users, RestartDrain drain, PlannerInbox requests,
    CertificateFile certificate, IServiceHost host, EngineSupervisor service, ConfigurationTrial trial, IRaft raft, FleetState state,
    TimeProvider time, ILogger<VpnConfigController> logger)
    : Controller(time, logger)
{
    // The nodes of a new fleet announce their addresses one after the other, and a server gets its own one by one at boot. Each new address is a restart of the service.
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(5);

    // What was wrong may be put right without a new document: a missing file, another engine. And the machine tells nobody when it gets another address.
    private static readonly TimeSpan Again = TimeSpan.FromSeconds(30);

    private EngineAction _lastAction;
    private FleetUsers _updatedUsers = FleetUsers.None;
    private Task _runAfterUpdate = Task.CompletedTask;
    private WantedService? _refused;
    private ulong? _revertedRollout;
    private Task<RestartDrain.Lease>? _drain;
    private bool _hasStartedService;
    private bool _hasCaughtUp;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Continuous;

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        if (!_hasStartedService)
        {
            await StartServiceAsync(cancellationToken);
            _hasStartedService = true;
        }

        if (!_hasCaughtUp)
        {
            await CatchUpAsync(cancellationToken);
            _hasCaughtUp = true;
        }

        (PendingRequests pending, Task requested) = requests.Read();
        FleetData fleet = state.View.Fleet;
        WantedService wanted = config.Wanted(fleet);
        await DropOutdatedAsync(pending, wanted);
        var situation = new EngineSituation(wanted, config.Applied, config.Stable, pending)
        {
            AreUsersUpdated = _lastAction is EngineAction.UpdateUsers,
            HasMissedUsers = users.NeedsRestart,
            Refused = _refused,
            HasPreviousConfig = trial.IsOpen,
            TestedRollout = wanted.IsOnTrial ? fleet.VpnRollout.Number : null,
            RevertedRollout = _revertedRollout,
            HasDrain = _drain is not null,
            IsDrained = _drain is { IsCompleted: true },
        };
        _lastAction = EnginePlanner.Next(situation);
        await ExecuteAsync(_lastAction, situation, fleet, requested, cancellationToken);
    }

    private async Task ExecuteAsync(EngineAction action, EngineSituation now, FleetData fleet, Task requested, CancellationToken stopping)
    {
        switch (action)
        {
            case EngineAction.UpdateUsers:
                (_updatedUsers, _runAfterUpdate) = (fleet.Users, service.NextRun);
                await users.FollowAsync(() => state.View.Fleet.Users, stopping);
                config.OnUsersUpdated(state.View.Fleet);
                break;
            case EngineAction.RestartForUsers:
                RestartForUsers();
                break;
            case EngineAction.Drain:
                _drain = drain.BeginAsync(RestartDrain.DefaultTimeout, _ => requests.Read().Pending.Restart, Stopping);
                break;
            case EngineAction.Restart:
                await RestartAsync();
                break;
            case EngineAction.TryConfig:
                await TryConfigAsync(fleet, now.Wanted, stopping);
                break;
            case EngineAction.TryVersion:
                await AnswerAsync(now.Requests.Version!, versions.TryAsync, stopping);
                break;
            case EngineAction.RevertCandidate:
                await config.RevertCandidateAsync(fleet, stopping);
                _revertedRollout = now.TestedRollout;
                break;
            case EngineAction.RevertConfig:
                await config.RevertConfigAsync(stopping);
                break;
            case EngineAction.RevertVersion:
                await AnswerAsync(now.Requests.Version!, versions.RevertAsync, stopping);
                break;
            case EngineAction.Keep:
                config.Keep(now.Wanted);
                await WaitAsync(now, requested, stopping);
                break;
            case EngineAction.Wait:
                await WaitAsync(now, requested, stopping);
                break;
        }
    }

    // Until then the state passes through all the documents that there were, so nothing is planned.
    private async Task CatchUpAsync(CancellationToken stopping)
    {
        Task ready = raft.WhenReadyAsync(stopping);
        Task expiry = new OfflineExpiry(host, UpdateAsync, raft, state, Time).EnforceUntilAsync(ready, stopping);
        await Task.WhenAll(RestoreCertificateAsync(ready, stopping), expiry);
        await ready;

        async Task UpdateAsync(FleetUsers remaining)
        {
            await users.FollowAsync(remaining, stopping);
            if (users.NeedsRestart)
            {
                RestartForUsers();
            }
        }
    }

    private async Task DropOutdatedAsync(PendingRequests pending, WantedService wanted)
    {
        if (pending.RejectedRollout is { } rejected && !wanted.IsOnTrial)
        {
            requests.Update(current => current.RejectedRollout == rejected ? current with { RejectedRollout = null } : current);
        }

        if (!pending.Restart && _drain is { IsCompleted: true })
        {
            (await Interlocked.Exchange(ref _drain, null)).Dispose();
        }
    }

    private void RestartForUsers()
    {
        users.NeedsRestart = false;
        service.Restart();
    }

    // One restart serves all requests that arrived during the drain.
    private async Task RestartAsync()
    {
        using RestartDrain.Lease lease = await Interlocked.Exchange(ref _drain, null)!;
        requests.Update(pending => pending with { Restart = false });
        service.ForgetCrashes();
        service.Restart();
    }

    private async Task TryConfigAsync(FleetData fleet, WantedService wanted, CancellationToken stopping)
    {
        if (wanted.IsSameRevision(config.Applied))
        {
            await Task.Delay(Settling, Time, stopping);
            fleet = state.View.Fleet;
            if (!config.Wanted(fleet).IsSameAs(wanted))
            {
                return;
            }
        }

        _refused = await config.TryApplyAsync(fleet, wanted, stopping) ? null : wanted;
    }

    // An error, such as a full disk, fails the controller that has asked, and does not delay the users' updates.
    private async Task AnswerAsync(
        VersionChange change, Func<VersionChange, CancellationToken, Task<string?>> execute, CancellationToken stopping)
    {
        requests.Update(pending => pending with { Version = null });
        Task<string?> outcome = execute(change, stopping);
        await ((Task)outcome).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        change.Failure.SetFromTask(outcome);
    }

    private async Task WaitAsync(EngineSituation now, Task requested, CancellationToken stopping)
    {
        // A user change that arrived while the engine was being updated must end the wait at once.
        WantedService known = now.Wanted with { Users = _updatedUsers };
        using var round = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        Task again = Task.Delay(known.AwaitsFiles ? Settling : Again, Time, round.Token);

        // On a full disk, an engine that restarts reads a file without the latest changes of the users.
        Task restarted = users.Applied is null ? _runAfterUpdate.WaitAsync(round.Token) : again;
        Task woken = Task.WhenAny(again, restarted, requested.WaitAsync(round.Token), _drain?.WaitAsync(round.Token) ?? again);
        FleetView view = state.View;

        // A cancellation can resume this loop before it has reached the delay, so without the token's check the loop would spin.
        while (!woken.IsCompleted && !stopping.IsCancellationRequested && config.Wanted(view.Fleet).IsSameAs(known))
        {
            await Task.WhenAny(woken, state.WaitForChangeAsync(view.AppliedIndex, round.Token));
            view = state.View;
        }

        await round.CancelAsync();
        stopping.ThrowIfCancellationRequested();
        _refused = null;
    }

    private async Task StartServiceAsync(CancellationToken stopping)
    {
        try
        {
            await trial.GoBackAsync(stopping);
            await ReleaseLostAddressAsync(stopping);
        }
        catch (Exception error) when (error is OperatorException or IOException or UnauthorizedAccessException)
        {
            LogNotBack(error.Message);
        }

        if (File.Exists(host.File))
        {
            service.Start();
        }
    }

    // A new configuration needs a leader, and the other inbounds must serve without one.
    private async Task ReleaseLostAddressAsync(CancellationToken stopping)
    {
        if (File.Exists(host.File) && SecondaryAddress.IsLost(ConfigFile.Read(host.File), site.Machine()))
        {
            byte[] unbound = Encoding.UTF8.GetBytes(SecondaryAddress.Unbind(await File.ReadAllTextAsync(host.File, stopping)));
            await host.ConfigureAsync(content => content.Write(unbound), stopping);
            service.Restart();
        }
    }

    // A reboot empties the runtime directory. A voter finds the certificate of its last configuration in its own log, without a leader.
    private async Task RestoreCertificateAsync(Task ready, CancellationToken stopping)
    {
        try
        {
            string configuration = File.Exists(host.File) ? ConfigFile.Read(host.File) : "";
            while (!ready.IsCompleted && !stopping.IsCancellationRequested)
            {
                ulong applied = state.View.AppliedIndex;
                if (certificate.IsUsedBy(configuration))
                {
                    certificate.Provide();
                    return;
                }

                await Task.WhenAny(ready, state.WaitForChangeAsync(applied, stopping));
            }
        }
        catch (Exception error) when (error is OperatorException or IOException or UnauthorizedAccessException)
        {
            LogNoCertificate(error.Message);
        }
    }

    [LoggerMessage(LogLevel.Error, "Failed to restore the VPN certificate; the next attempt is when there is a leader: {Reason}")]
    private partial void LogNoCertificate(string reason);

    [LoggerMessage(
        LogLevel.Error,
        "The VPN service starts with a configuration that may not work, because repairing it failed: {Reason}")]
    private partial void LogNotBack(string reason);
}
