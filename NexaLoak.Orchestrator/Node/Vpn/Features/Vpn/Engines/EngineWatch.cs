using NexaLoak.Orchestrator.Features.Vpn.Planning;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Vpn.Engines;

/// <summary>Tells the fleet which version of the engine is installed here, and requests the one that the fleet wants.</summary>
internal sealed class EngineWatch(
    VpnSite site, EngineShelf shelf, PlannerInbox requests, FleetState state, IRaft raft, FleetProposer proposer, TimeProvider time,
    ILogger<EngineWatch> logger)
    : Controller(time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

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
            && fleet.Services.GetValueOrDefault(site.Node) is not { IsStopped: true }
            && await shelf.ChooseAsync(running.Kind, cancellationToken) is var next && next.Name != running.Name)
        {
            // Another kind needs another config, which VpnConfigController makes.
            var change = new VersionChange(running, next, IsRollback: next.Name == _lastStable && next.Name == fleet.Engine.Name);
            requests.Update(pending => pending with { Version = change });
            if (await change.Failure.Task.WaitAsync(cancellationToken) is { } failure && installed is not null)
            {
                proposer.TryForward(new Command { OfferEngine = new OfferEngine { Name = installed.Name, Failure = failure } });
            }
        }
    }
}
