using System.Text;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Vpn.Documents;
using NexaLoak.Orchestrator.Features.Vpn.Geo;
using NexaLoak.Orchestrator.Features.Vpn.Keys;
using NexaLoak.Orchestrator.Features.Vpn.Merging;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Fleet.Vpn.Keys;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Vpn;

/// <summary>
/// Lets this server's service run by the fleet's document. What the service ran by last stays on the disk, so that a server without a leader serves as before.
/// </summary>
internal sealed partial class VpnConfigController(
    VpnSite site, VpnConfigurator configurator, CertificateFile certificate, IServiceHost host, EngineSupervisor service,
    ConfigurationTrial trial, RunningUsers users, VpnReporter reporter, IRaft raft, FleetState state, TimeProvider time,
    ILogger<VpnConfigController> logger)
    : Controller(time, logger)
{
    // The nodes of a new fleet announce their addresses one after the other, and a server gets its own one by one at boot. Each new address is a restart of the service.
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(5);

    // What was wrong may be put right without a new document: a missing file, another engine. And the machine tells nobody when it gets another address.
    private static readonly TimeSpan Again = TimeSpan.FromSeconds(30);

    private readonly ServedUsersDigest _served = new();
    private WantedService _taken = new(0, []);
    private WantedService _stable = new(0, []);
    private IReadOnlyList<string>? _groups;
    private string _told = "";
    private ulong _revertedRollout;
    private bool _hasStartedService;
    private bool _hasCaughtUp;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Continuous;

    // The networks that the running configuration blocks.
    private string InsideFile => Path.Combine(site.DataDirectory, "vpn-blocked");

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
            // Until then the state passes through all the documents that there were.
            Task ready = raft.WhenReadyAsync(cancellationToken);
            Task expiry = new OfflineExpiry(host, users, raft, state, Time).EnforceUntilAsync(ready, cancellationToken);
            await Task.WhenAll(RestoreCertificateAsync(ready, cancellationToken), expiry);
            await ready;
            _hasCaughtUp = true;
        }

        await FollowAsync(cancellationToken);
    }

    private async Task FollowAsync(CancellationToken cancellationToken)
    {
        FleetUsers applied = state.View.Fleet.Users;
        await users.FollowAsync(() => state.View.Fleet.Users, cancellationToken);
        FleetData fleet = state.View.Fleet;
        WantedService wanted = Wanted(fleet);
        reporter.Users = site.UsersSocket.Length > 0 ? users.Applied
            : _taken.Version == 0 ? null
            : (_taken.UsersAtStart == wanted.UsersAtStart ? wanted : _taken).Users;
        ReportUsers(fleet);

        // A user change that arrived while the engine was being updated must end the wait at once.
        WantedService handled = wanted with { Users = applied };
        if (await TryRevertAsync(fleet, wanted, cancellationToken))
        {
            return;
        }

        if (trial.Rejected.IsCompleted)
        {
            await WaitForOtherAsync(handled, cancellationToken);
            return;
        }

        if (wanted.Version == 0 || _taken.Covers(wanted))
        {
            ConfirmUnlessOnTrial(wanted);

            // After a rollback, the failure of the candidate no longer matters.
            trial.ForgetFailure();
            reporter.OnRefused("");
            reporter.Attempt = wanted.ToAttempt();
            await WaitForOtherAsync(handled, cancellationToken);
            return;
        }

        bool isNewRevision = !wanted.IsSameRevision(_taken);
        if (!isNewRevision && !await HasSettledAsync(wanted, cancellationToken))
        {
            return;
        }

        if (!await TryTakeAsync(isNewRevision ? fleet : state.View.Fleet, wanted, cancellationToken))
        {
            await WaitForOtherAsync(handled, cancellationToken);
        }
    }

    /// <returns>Whether it has just gone back from a candidate that failed its checks here.</returns>
    private async Task<bool> TryRevertAsync(FleetData fleet, WantedService wanted, CancellationToken stopping)
    {
        if (!trial.Rejected.IsCompleted)
        {
            return false;
        }

        if (!wanted.IsOnTrial || await trial.Rejected != fleet.VpnRollout.Number)
        {
            trial.ForgetRejection();
            return false;
        }

        if (_revertedRollout == fleet.VpnRollout.Number)
        {
            return false;
        }

        string engine = fleet.VpnRollout.Engine;
        bool hasNewEngine = engine.Length > 0 && configurator.Engines.Running?.Name == engine;
        if (hasNewEngine)
        {
            configurator.Engines.Avoid(engine, fleet.Engine.Name, $"{engine} failed the checks on {site.Node}.");
        }

        if (await trial.GoBackAsync(stopping))
        {
            (_taken, _groups) = (_stable, GroupsIn(UserLists.ReadFile(host.File)));
            reporter.OnAccepted(fleet.Vpn.Version, hasNewEngine ? fleet.Engine.Name : reporter.Report.Engine);
            reporter.Attempt = _stable.ToAttempt();
            users.LookAnew();
        }
        else if (hasNewEngine)
        {
            service.Restart();
        }

        _revertedRollout = fleet.VpnRollout.Number;
        LogReverted();
        return true;
    }

    private void ConfirmUnlessOnTrial(WantedService wanted)
    {
        if (!wanted.IsOnTrial)
        {
            trial.Confirm();
            _stable = _taken;
        }
    }

    private void ReportUsers(FleetData fleet)
    {
        long now = Time.GetUtcNow().ToUnixTimeMilliseconds();
        reporter.OnUsers(_groups ?? [], _groups is null ? [] : fleet.Users.Users.Values.Where(user => user.IsServed(now)));
    }

    private static string[] GroupsIn(string configuration) => [.. UserSeat.In(UserLists.Read(configuration)).Select(seat => seat.Group).Distinct()];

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
        if (File.Exists(host.File) && SecondaryAddress.IsLost(UserLists.ReadFile(host.File), site))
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
            string configuration = File.Exists(host.File) ? UserLists.ReadFile(host.File) : "";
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

    private WantedService Wanted(FleetData fleet) => new(fleet.DocumentOn(site.Node).Version, configurator.Needed(fleet), certificate.Content)
    {
        RealityKey = configurator.RealityKey,
        Address = configurator.AddressIn(fleet),
        HasSecondaryAddress = configurator.HasSecondaryAddress(fleet),
        HidesSite = configurator.HidesSite(fleet),
        IsPrivate = configurator.IsPrivate(fleet),
        AdminCertificate = configurator.AdminCertificateIn(fleet),
        Engine = configurator.Engines.Kind,
        Stock = string.Join(',', fleet.Engine.StockOf(site.Node).Names),
        AwaitsFiles = !new GeoFolder(site).HasFilesOf(fleet.DocumentOn(site.Node)),
        Users = fleet.Users,
        IsOnTrial = fleet.VpnRollout.Steps.GetValueOrDefault(site.Node) is { Phase: VpnStepPhase.Testing },
        UsersAtStart = site.UsersSocket.Length > 0 ? 0 : _served.Of(fleet.Users, Time.GetUtcNow().ToUnixTimeMilliseconds()),
    };

    private async Task<bool> HasSettledAsync(WantedService wanted, CancellationToken stopping)
    {
        await Task.Delay(Settling, Time, stopping);
        return Wanted(state.View.Fleet).IsSameAs(wanted);
    }

    private async Task WaitForOtherAsync(WantedService known, CancellationToken stopping)
    {
        using var round = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        Task again = Task.Delay(known.AwaitsFiles ? Settling : Again, Time, round.Token);
        FleetView view = state.View;
        bool isReverted = known.IsOnTrial && _revertedRollout == view.Fleet.VpnRollout.Number;
        Task woken = isReverted ? again : Task.WhenAny(again, trial.Rejected.WaitAsync(round.Token));

        // Being told to stop wakes this loop from within the cancellation, when the alarm is not told yet: without a look at it the loop would spin.
        while (!woken.IsCompleted && !stopping.IsCancellationRequested && Wanted(view.Fleet).IsSameAs(known))
        {
            await Task.WhenAny(woken, state.WaitForChangeAsync(view.AppliedIndex, round.Token));
            view = state.View;
        }

        await round.CancelAsync();
        stopping.ThrowIfCancellationRequested();
    }

    private async Task<bool> TryTakeAsync(FleetData fleet, WantedService wanted, CancellationToken stopping)
    {
        VpnDocument document = fleet.DocumentOn(site.Node);
        try
        {
            // After a rollback, users must not wait for another test of the stable revision.
            if (wanted.IsSameRevision(_stable) && !wanted.IsOnTrial && await trial.GoBackAsync(stopping))
            {
                users.LookAnew();
            }

            OperatorDocument parsed = OperatorDocument.Parse(document.Text, $"version {document.Version} of the VPN config");
            parsed = parsed with { Inputs = document.Inputs };
            IReadOnlyList<string> inside = await ChooseInsideAsync(parsed, wanted, fleet, stopping);
            EngineConfiguration configuration = configurator.Prepare(parsed, inside, fleet);
            string engine = await configurator.TestAsync(configuration, stopping);
            if (await trial.RunAsync(configuration, configurator.StartupTime, stopping) is { } failure)
            {
                // A candidate is rolled back, so a restart would not try it again.
                string remedy = wanted.IsOnTrial ? "" : $" Fix the cause, then run 'nexaloak vpn restart {site.Node}'.";
                Refuse(wanted, $"{failure.TrimEnd('.')}.{remedy}", hasCrashed: true);
                return false;
            }

            users.LookAnew();
            PrivateFile.Replace(InsideFile, string.Join('\n', inside));
            (_taken, _groups) = (wanted with { Inside = inside }, GroupsIn(configuration.WithoutUsers));
            ConfirmUnlessOnTrial(wanted);
            ReportUsers(fleet);
            reporter.OnAccepted(document.Version, engine);
            reporter.Attempt = wanted.ToAttempt();
            reporter.LocalKeys = LocalKeysIn(configuration.WithoutUsers, wanted);
            LogTaken(document.Version);
            return true;
        }
        catch (Exception error) when (error is OperatorException or IOException or UnauthorizedAccessException)
        {
            Refuse(wanted, error.Message, hasCrashed: false);
            return false;
        }
    }

    private static LocalKeys LocalKeysIn(string configuration, WantedService wanted) => new(
        wanted.Version,
        [
            .. RealityKey.In(UserLists.Read(configuration))
                .Where(key => key.PrivateKey != wanted.RealityKey).Select(key => key.Fingerprint).Take(LocalKeys.MaxKeys),
        ]);

    // The address of a new exit node is blocked with the next restart of the engine, and must not cause one.
    private async Task<IReadOnlyList<string>> ChooseInsideAsync(
        OperatorDocument document, WantedService wanted, FleetData fleet, CancellationToken stopping)
    {
        string[] last = File.Exists(InsideFile) ? await File.ReadAllLinesAsync(InsideFile, stopping) : [];
        return !wanted.Inside.Except(last).Any() && trial.IsCurrent(configurator.Prepare(document, last, fleet))
            ? last
            : configurator.Inside(fleet);
    }

    private void Refuse(WantedService wanted, string reason, bool hasCrashed)
    {
        string refusal = $"Version {wanted.Version} of the VPN config is not in use on {site.Node}: {reason}";
        reporter.OnRefused(refusal);
        reporter.Attempt = wanted.ToAttempt() with { Error = refusal, HasCrashed = hasCrashed };
        if (refusal != _told)
        {
            _told = refusal;
            LogRefused(wanted.Version, reason);
        }
    }

    [LoggerMessage(LogLevel.Error, "Failed to restore the VPN certificate; the next attempt is when there is a leader: {Reason}")]
    private partial void LogNoCertificate(string reason);

    [LoggerMessage(LogLevel.Warning, "The change failed its checks, so this server returns to the stable revision.")]
    private partial void LogReverted();

    [LoggerMessage(LogLevel.Information, "Applied version {Version} of the VPN config.")]
    private partial void LogTaken(ulong version);

    [LoggerMessage(
        LogLevel.Error, "Failed to apply version {Version} of the VPN config; the VPN service keeps its current configuration: {Reason}")]
    private partial void LogRefused(ulong version, string reason);

    [LoggerMessage(
        LogLevel.Error,
        "The VPN service starts with a configuration that may not work, because repairing it failed: {Reason}")]
    private partial void LogNotBack(string reason);
}
