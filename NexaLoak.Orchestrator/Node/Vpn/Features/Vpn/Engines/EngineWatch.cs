using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Vpn.Engines;

/// <summary>Tells the fleet which version of the engine is installed here, and changes to the one that the fleet wants.</summary>
internal sealed partial class EngineWatch(
    VpnSite site, EngineShelf shelf, VpnConfigurator configurator, IServiceHost host, EngineSupervisor service, FleetState state,
    IRaft raft, FleetProposer proposer, TimeProvider time, ILogger<EngineWatch> logger)
    : Controller(time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    // What can't serve ends at once, or when it comes to listen.
    private static readonly TimeSpan Probation = TimeSpan.FromSeconds(5);

    private DateTime _seen;
    private string? _lastStable;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        // A node that replays its log would see versions that the fleet has left behind.
        if (!raft.Status.IsReady)
        {
            return;
        }

        FleetData fleet = state.View.Fleet;
        if (shelf.Running is not { } running || !CommandKinds.IsAgreed(fleet, Command.KindOneofCase.PinEngine))
        {
            return;
        }

        _lastStable = running.Name == fleet.Engine.Name ? running.Name : _lastStable;
        shelf.ForgetFailureUnless(fleet.EngineOn(site.Node));

        // To ask a program for its version costs as much as to start it, so only one that has changed is asked.
        Engine? installed = shelf.Installed;
        DateTime changed = installed is not null && File.Exists(installed.Program)
            ? File.GetLastWriteTimeUtc(File.ResolveLinkTarget(installed.Program, returnFinalTarget: true)?.FullName ?? installed.Program)
            : default;
        if (changed != _seen)
        {
            await shelf.ChooseAsync(running.Kind, cancellationToken);
            _seen = changed;
        }
        else if (installed is not null && fleet.Engine.Offers.GetValueOrDefault(site.Node) != installed.Name)
        {
            proposer.TryForward(new Command { OfferEngine = new OfferEngine { Name = installed.Name } });
        }
        else if (fleet.EngineOn(site.Node) is { Length: > 0 } wanted && wanted != running.Name && shelf.Kind == running.Kind
            && await shelf.ChooseAsync(running.Kind, cancellationToken) is var next && next.Name != running.Name)
        {
            // Another kind needs another config, which VpnConfigController makes.
            try
            {
                await ChangeAsync(running, next, installed?.Name, cancellationToken);
            }
            finally
            {
                shelf.IsChanging = false;
            }
        }
    }

    private async Task ChangeAsync(Engine last, Engine next, string? installed, CancellationToken stopping)
    {
        if (next.Name == _lastStable && next.Name == state.View.Fleet.Engine.Name)
        {
            // A rollback has no trial, because one crash would bring the rejected version back.
            if (!service.IsRestarting && shelf.Running?.Name != next.Name)
            {
                service.Restart();
            }

            return;
        }

        string why;
        try
        {
            await configurator.TestAsync(EngineConfiguration.In(host.File), stopping);
            if ((await shelf.ChooseAsync(last.Kind, stopping)).Name != next.Name || shelf.Running?.Name == next.Name)
            {
                // During the test, the fleet has changed its choice, or another restart has made the change.
                return;
            }

            shelf.IsChanging = true;
            if (await service.TryOutAsync(configurator.StartupTime + Probation, stopping) is not { } end)
            {
                LogChanged(next.Name);
                return;
            }

            why = end;
        }
        catch (OperatorException refusal)
        {
            why = refusal.Message;
        }

        string failure = FleetRules.ToText($"{next.Name} failed on {site.Node}: {why}");
        shelf.Avoid(next.Name, last.Name, failure);
        service.Start();
        if (installed is not null)
        {
            proposer.TryForward(new Command { OfferEngine = new OfferEngine { Name = installed, Failure = failure } });
        }

        LogFailed(why);
    }

    [LoggerMessage(LogLevel.Information, "The VPN service now uses {Engine}.")]
    private partial void LogChanged(string engine);

    [LoggerMessage(LogLevel.Warning, "The VPN engine was not changed: {Reason}")]
    private partial void LogFailed(string reason);
}
