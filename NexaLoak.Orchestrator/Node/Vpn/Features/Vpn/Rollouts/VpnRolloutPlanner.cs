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

    /// <summary>How long a change that no server has proved waits for the servers that are out of contact.</summary>
    public static readonly TimeSpan CanaryTimeout = TimeSpan.FromMinutes(10);

    // A batch is at most this fraction of the servers.
    private const int BatchDivisor = 3;

    /// <summary>The next command; <c>null</c> to wait.</summary>
    /// <param name="fleet">The state.</param>
    /// <param name="ageOf">How long a server's step has been in its phase.</param>
    /// <param name="nowUnixMs">The fleet's time.</param>
    public static StepVpnRollout? Next(FleetData fleet, Func<string, TimeSpan> ageOf, long nowUnixMs)
    {
        StepVpnRollout? step = fleet.VpnRollout.IsActive
            ? Abort(fleet, ageOf, nowUnixMs) ?? Skip(fleet, ageOf) ?? Advance(fleet, ageOf, nowUnixMs)
            : Begin(fleet);
        step?.Number = fleet.VpnRollout.Number;
        return step;
    }

    private static StepVpnRollout? Begin(FleetData fleet)
    {
        // A requested engine goes first, because a queued config may need it.
        string requested = fleet.Engine.Requested;
        if (requested.Length > 0 && EngineRequests.MissingArchitectures(fleet, requested).Length == 0)
        {
            return fleet.DocumentUses.IsEmpty || EngineFindings.Downloading(fleet).Length > 0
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
                .Where(offer => Rank(fleet, offer.Key) == fleet.DocumentUses.Keys.Min(server => Rank(fleet, server)))
                .Select(offer => new StepVpnRollout { Action = VpnRolloutAction.Begin, Engine = offer.Value })
                .FirstOrDefault()
            : null;
    }

    private static StepVpnRollout? Abort(FleetData fleet, Func<string, TimeSpan> ageOf, long nowUnixMs)
    {
        VpnRollout rollout = fleet.VpnRollout;
        foreach ((string server, VpnStep step) in rollout.Steps)
        {
            if (step.Phase is VpnStepPhase.Failed)
            {
                return RollBack(step.Cause);
            }

            if (Judge(fleet, server, nowUnixMs) is (TurnResult.Failed, var symptom))
            {
                return RollBack($"{StagedChange.Cause(server, "the change", symptom)}.");
            }

            if (step.IsOpen && MustServe(fleet, server) && ageOf(server) >= StepTimeout)
            {
                return RollBack($"{server} did not confirm in time that it serves users after the change.");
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
        foreach ((string server, VpnStep step) in rollout.Steps.Where(step => !MustServe(fleet, step.Key)))
        {
            bool isAwaited = step.IsOpen || (step.Phase is VpnStepPhase.Passed && IsEngineTrial(fleet));
            string? cause =
                isAwaited && !IsAvailable(fleet, server) ? $"{server} became unreachable or was stopped during its update."
                : !step.IsOpen || ageOf(server) < StepTimeout ? null
                : Overload.IsReported(fleet, server) ? $"{server} lacked the CPU to test the change. Try again when its load is lower."
                : $"{server} did not finish its update in time.";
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

    private static StepVpnRollout? Advance(FleetData fleet, Func<string, TimeSpan> ageOf, long nowUnixMs)
    {
        VpnRollout rollout = fleet.VpnRollout;
        string[] passed = [.. rollout.Steps.Where(step => step.Value.Phase is VpnStepPhase.Passed).Select(step => step.Key)];
        if (
            rollout.Steps.Any(step => step.Value.IsOpen || Judge(fleet, step.Key, nowUnixMs).Result is TurnResult.Waiting)
            || (IsEngineTrial(fleet) && passed is [var canary] && ageOf(canary) < VpnRollout.EngineTrial)
        )
        {
            return null;
        }

        string[] proven = [.. passed.Where(server => rollout.Steps[server].IsRepair || StagedChange.CanProve(fleet, fleet.Nodes[server]))];
        string[] waiting = [.. VpnRevisions.Participants(fleet, rollout.Engine).Where(server => !rollout.Steps.ContainsKey(server))];
        if (Batch(fleet, waiting, proven) is { Length: > 0 } batch)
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

        return passed.Length == 0 && rollout.Engine.Length > 0 ? new StepVpnRollout { Action = VpnRolloutAction.Postpone }
            : proven.Length > 0 || WhyUntested(fleet, passed) is not { } reason ? new StepVpnRollout { Action = VpnRolloutAction.Commit }
            : nowUnixMs - rollout.ProgressUnixMs < CanaryTimeout.TotalMilliseconds ? null
            : RollBack($"No working server could test the change, because {reason}.");
    }

    // An unproven change must not become stable while a server that may serve has not tried it: that server would get it without checks.
    private static string? WhyUntested(FleetData fleet, string[] passed) =>
        fleet.DocumentUses.IsEmpty
            ? "no server has started its VPN service"
            : (
                from name in fleet.DocumentUses.Keys.Except(passed)
                let server = fleet.Server(fleet.Nodes[name])
                where server.IsConnected ? StagedChange.CanProve(fleet, fleet.Nodes[name]) : !server.HasCrashed && !IsStopped(fleet, name)
                select server.IsConnected ? $"{name} could not apply it" : $"the leader has no contact with {name}"
            ).FirstOrDefault();

    // The best canary serves, so that its checks mean something, and has little to lose.
    private static string[] Batch(FleetData fleet, string[] waiting, string[] proven)
    {
        string[] available =
        [
            .. waiting
                .Where(server => IsAvailable(fleet, server))
                .OrderBy(server => (Rank(fleet, server), Overload.IsReported(fleet, server), fleet.Membership.Votes(fleet.Nodes[server]))),
        ];
        if (proven.Length == 0)
        {
            return [.. available.Take(1)];
        }

        // If the change has repaired every server so far, the others are waiting for the same fix.
        int size = proven.All(server => fleet.VpnRollout.Steps[server].IsRepair)
            ? available.Length
            : Math.Clamp((waiting.Length + fleet.VpnRollout.Steps.Count) / BatchDivisor, 1, proven.Length);
        return [.. available.Where((server, index) => index < size || IsDown(fleet, server))];
    }

    // Of a version that no operator has asked for, until a second server is selected.
    private static bool IsEngineTrial(FleetData fleet) =>
        fleet.VpnRollout.Engine.Length > 0
        && !VpnRevisions.IsEngineRequested(fleet)
        && fleet.VpnRollout.Steps.Values.Count(step => step.IsOpen || step.Phase is VpnStepPhase.Passed) <= 1;

    private static int Rank(FleetData fleet, string server) => StagedChange.Rank(fleet, fleet.Nodes[server]);

    private static bool IsAvailable(FleetData fleet, string server) =>
        fleet.Server(fleet.Nodes[server]).IsConnected && !IsStopped(fleet, server);

    private static bool IsStopped(FleetData fleet, string server) => fleet.Services.GetValueOrDefault(server) is { IsStopped: true };

    private static bool MustServe(FleetData fleet, string server) =>
        fleet.VpnRollout.RunsCandidate(server) && fleet.VpnRollout.Steps[server].ServedBefore && !IsStopped(fleet, server);

    private static (TurnResult Result, string Symptom) Judge(FleetData fleet, string server, long nowUnixMs)
    {
        VpnStep step = fleet.VpnRollout.Steps[server];
        long turn = MustServe(fleet, server) ? fleet.VpnRollout.SinceUnixMs : long.MaxValue;
        return StagedChange.Judge(fleet, fleet.Nodes[server], turn, nowUnixMs, step.IsOpen ? null : step.SinceUnixMs);
    }

    private static bool IsDown(FleetData fleet, string server) => fleet.Services.GetValueOrDefault(server) is { IsDown: true };

    private static StepVpnRollout RollBack(string cause) => new() { Action = VpnRolloutAction.RollBack, Cause = FleetRules.ToText(cause) };
}
