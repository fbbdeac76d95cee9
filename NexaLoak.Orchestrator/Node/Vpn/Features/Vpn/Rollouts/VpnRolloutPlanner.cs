using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Vpn.Rollouts;

/// <summary>Decides the next step of a rollout: a pure function.</summary>
internal static class VpnRolloutPlanner
{
    /// <summary>How long a server may stay in one phase. It covers the longest drain.</summary>
    public static readonly TimeSpan StepTimeout = TimeSpan.FromMinutes(2);

    // One lost canary may be a coincidence.
    private const int MaxLostCanaries = 2;

    // A batch is at most this fraction of the servers.
    private const int BatchDivisor = 3;

    /// <summary>The next command; <c>null</c> to wait.</summary>
    /// <param name="fleet">The state.</param>
    /// <param name="ageOf">How long a server's step has been in its phase.</param>
    public static StepVpnRollout? Next(FleetData fleet, Func<string, TimeSpan> ageOf)
    {
        StepVpnRollout? step = fleet.VpnRollout.IsActive ? Abort(fleet) ?? Skip(fleet, ageOf) ?? Advance(fleet, ageOf) : Begin(fleet);
        step?.Number = fleet.VpnRollout.Number;
        return step;
    }

    private static StepVpnRollout? Begin(FleetData fleet)
    {
        // A requested engine goes first, because a queued config may need it.
        string requested = fleet.Engine.Requested;
        if (requested.Length > 0 && EngineRequests.MissingArchitectures(fleet, requested).Length == 0)
        {
            return EngineFindings.Downloading(fleet).Length > 0
                ? null
                : new StepVpnRollout { Action = VpnRolloutAction.Begin, Engine = requested };
        }

        if (VpnRevisions.HasQueued(fleet))
        {
            return new StepVpnRollout { Action = VpnRolloutAction.Begin };
        }

        // Once the fleet distributes the engine, a server's own packages no longer choose the version.
        return fleet.Engine is { Name.Length: > 0, Tried: "", Requested: "" } engine && !engine.Distributes(engine.Name)
            ? engine
                .Offers.Where(offer => offer.Value != engine.Name && !engine.Past.Contains(offer.Value))
                .Where(offer => fleet.DocumentUses.ContainsKey(offer.Key) && IsAvailable(fleet, offer.Key) && !IsDown(fleet, offer.Key))
                .Select(offer => new StepVpnRollout { Action = VpnRolloutAction.Begin, Engine = offer.Value })
                .FirstOrDefault()
            : null;
    }

    private static StepVpnRollout? Abort(FleetData fleet)
    {
        VpnRollout rollout = fleet.VpnRollout;
        foreach ((string server, VpnStep step) in rollout.Steps)
        {
            if (step.Phase is VpnStepPhase.Failed)
            {
                return RollBack(step.Cause);
            }

            if (IsDownAfterChange(fleet, server, step) && !IsRecovering(fleet, server, step))
            {
                return RollBack($"The VPN service of {server} went down after the change.");
            }
        }

        // An operator's change does not wait for the long trial of an engine version.
        return IsEngineTrial(fleet) && (VpnRevisions.HasQueued(fleet) || fleet.Engine.Requested.Length > 0)
            ? new StepVpnRollout { Action = VpnRolloutAction.Postpone }
            : null;
    }

    private static StepVpnRollout? Skip(FleetData fleet, Func<string, TimeSpan> ageOf)
    {
        VpnRollout rollout = fleet.VpnRollout;
        foreach ((string server, VpnStep step) in rollout.Steps)
        {
            bool isAwaited = step.IsOpen || (step.Phase is VpnStepPhase.Passed && IsEngineTrial(fleet));
            string? cause =
                isAwaited && !IsAvailable(fleet, server) ? $"{server} became unreachable or was stopped during its update."
                : step.IsOpen && ageOf(server) >= StepTimeout ? $"{server} did not finish its update in time."
                : null;
            if (cause is not null)
            {
                return new StepVpnRollout
                {
                    Action = VpnRolloutAction.Skip,
                    Servers = { server },
                    Cause = cause,
                };
            }
        }

        return null;
    }

    private static StepVpnRollout? Advance(FleetData fleet, Func<string, TimeSpan> ageOf)
    {
        VpnRollout rollout = fleet.VpnRollout;
        string[] passed = In(rollout, VpnStepPhase.Passed);
        if (
            rollout.Steps.Any(step => step.Value.IsOpen || IsDownAfterChange(fleet, step.Key, step.Value))
            || (IsEngineTrial(fleet) && passed is [var canary] && ageOf(canary) < EnginePlanner.Trial)
        )
        {
            return null;
        }

        if (passed.Length == 0 && In(rollout, VpnStepPhase.Lost) is { Length: >= MaxLostCanaries } lost)
        {
            return RollBack(string.Join(' ', lost.Select(server => rollout.Steps[server].Cause)));
        }

        string[] waiting = [.. VpnRevisions.Participants(fleet, rollout.Engine).Where(server => !rollout.Steps.ContainsKey(server))];
        if (Batch(fleet, waiting, passed) is { Length: > 0 } batch)
        {
            return new StepVpnRollout { Action = VpnRolloutAction.Select, Servers = { batch } };
        }

        if (passed.Length == 0 && rollout.Steps.Values.FirstOrDefault() is { } first)
        {
            return RollBack(first.Cause);
        }

        if (passed.Length == 0 && VpnRevisions.IsEngineRequested(fleet))
        {
            string error = fleet.Engine.Stocks.Values.FirstOrDefault(stock => stock.Failed == rollout.Engine)?.Error ?? "";
            return RollBack($"No reachable server has {rollout.Engine}. {error}".TrimEnd());
        }

        // An untested change must not reach servers that still serve when they are heard again.
        bool needsCanary =
            passed.Length == 0 && waiting.Any(server => !IsStopped(fleet, server) && !fleet.Server(fleet.Nodes[server]).HasCrashed);
        return passed.Length == 0 && rollout.Engine.Length > 0 ? new StepVpnRollout { Action = VpnRolloutAction.Postpone }
            : needsCanary ? null
            : new StepVpnRollout { Action = VpnRolloutAction.Commit };
    }

    // The best canary serves, so that its checks mean something, and has little to lose.
    private static string[] Batch(FleetData fleet, string[] waiting, string[] passed)
    {
        string[] available =
        [
            .. waiting
                .Where(server => IsAvailable(fleet, server))
                .OrderBy(server => (IsDown(fleet, server) ? 2 : 0) + (fleet.Membership.Votes(fleet.Nodes[server]) ? 1 : 0)),
        ];
        if (passed.Length == 0)
        {
            return [.. available.Take(1)];
        }

        // If the change has repaired every server so far, the others are waiting for the same fix.
        int size = passed.All(server => fleet.VpnRollout.Steps[server].IsRepair)
            ? available.Length
            : Math.Clamp((waiting.Length + fleet.VpnRollout.Steps.Count) / BatchDivisor, 1, passed.Length);
        return [.. available.Where((server, index) => index < size || IsDown(fleet, server))];
    }

    // Of a version that no operator has asked for, until a second server is selected.
    private static bool IsEngineTrial(FleetData fleet) =>
        fleet.VpnRollout.Engine.Length > 0
        && !VpnRevisions.IsEngineRequested(fleet)
        && fleet.VpnRollout.Steps.Values.Count(step => step.IsOpen || step.Phase is VpnStepPhase.Passed) <= 1;

    private static string[] In(VpnRollout rollout, VpnStepPhase phase) =>
        [.. rollout.Steps.Where(step => step.Value.Phase == phase).Select(step => step.Key)];

    private static bool IsAvailable(FleetData fleet, string server) =>
        fleet.Server(fleet.Nodes[server]).IsConnected && !IsStopped(fleet, server);

    private static bool IsStopped(FleetData fleet, string server) => fleet.Services.GetValueOrDefault(server) is { IsStopped: true };

    private static bool IsDownAfterChange(FleetData fleet, string server, VpnStep step) =>
        step is { Phase: VpnStepPhase.Passed, WasServing: true, IsRepair: false } && IsAvailable(fleet, server) && IsDown(fleet, server);

    // A slow restart counts as an outage, and the verdict outlasts it by the recovery time.
    private static bool IsRecovering(FleetData fleet, string server, VpnStep step) =>
        fleet.Services[server].SinceUnixMs < step.SinceUnixMs
        && fleet.ChecksOf(server).Fault is null
        && ServiceElectorate.Judge(fleet, server) == ServiceState.Up;

    private static bool IsDown(FleetData fleet, string server) => fleet.Services.GetValueOrDefault(server) is { IsDown: true };

    private static StepVpnRollout RollBack(string cause) => new() { Action = VpnRolloutAction.RollBack, Cause = FleetRules.ToText(cause) };
}
