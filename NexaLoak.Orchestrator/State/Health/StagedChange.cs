using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Health;

/// <summary>
/// The rule for staged changes of packages, configs, certificates and engines: a server that served before its turn must serve after it,
/// within <see cref="Limit"/>.
/// </summary>
/// <remarks>
/// The state records when each outage began, so the rule needs no memory of its own. It therefore gives the same answer to a new leader,
/// to a node that has just restarted, and during an upgrade from a version that did not have it.
/// </remarks>
internal static class StagedChange
{
    /// <summary>The symptom of a server that the leader does not hear.</summary>
    public const string NoContact = "it has no contact with the fleet";

    /// <summary>How long a change may keep a server from serving.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(90);

    /// <summary>Evaluates a server that has the change. Drains, bans and a service that an operator has stopped are no outages.</summary>
    /// <param name="fleet">The state, or the server's own extract of it.</param>
    /// <param name="node">The server.</param>
    /// <param name="turnUnixMs">An outage that began before this time is not the fault of the change.</param>
    /// <param name="nowUnixMs">The fleet's time.</param>
    /// <param name="restartedUnixMs">When the server found its engine working again, if known. A later outage is no slow restart.</param>
    /// <returns>The result, and the symptom as part of a sentence if the server has stopped serving.</returns>
    public static (TurnResult Result, string Symptom) Judge(
        FleetData fleet,
        FleetNode node,
        long turnUnixMs,
        long nowUnixMs,
        long? restartedUnixMs = null
    )
    {
        ServerView server = fleet.Server(node);
        ServiceVerdict service = fleet.Services.GetValueOrDefault(node.Name, ServiceVerdict.None);
        if (server.DisconnectedSince is { } disconnected)
        {
            return Outage(disconnected, NoContact);
        }

        if (service.IsStopped)
        {
            return (TurnResult.Unproven, "");
        }

        // A server whose service was down also counts as crashed once its node restarts. That is still the same outage.
        long?[] starts = [server.HasCrashed || server.IsNew ? node.HealthSinceUnixMs : null, service.IsDown ? service.SinceUnixMs : null];
        long? down = starts.Min();
        if (down is null || down < turnUnixMs)
        {
            // An earlier outage does not excuse requests that worked until the turn. The server may have been recovering, or unreachable.
            return LatestFailedInbound(fleet, node.Name) is { } check
                ? Outage(check.SinceUnixMs, $"its requests fail ({check.Fault})")
                : (down is null ? TurnResult.Serves : TurnResult.Unproven, "");
        }

        CheckFault? fault = fleet.ChecksOf(node.Name).Fault;
        string symptom = fault is null ? "its VPN service is down" : $"its VPN service is down ({fault})";
        if (restartedUnixMs is null || !service.IsDown)
        {
            return Outage(down.Value, symptom);
        }

        // A slow restart counts as an outage, and that status outlasts it by the recovery time, which has a limit of its own.
        bool isBack = down < restartedUnixMs && fault is null && ServiceElectorate.Judge(fleet, node.Name) == ServiceState.Up;
        return (isBack ? TurnResult.Waiting : TurnResult.Failed, symptom);

        (TurnResult, string) Outage(long sinceUnixMs, string text) =>
            sinceUnixMs < turnUnixMs
                ? (TurnResult.Unproven, "")
                : (nowUnixMs - sinceUnixMs < Limit.TotalMilliseconds ? TurnResult.Waiting : TurnResult.Failed, text);
    }

    /// <summary>Whether a server could prove a change. Such servers get their turns first.</summary>
    public static bool CanProve(FleetData fleet, FleetNode node) => Judge(fleet, node, long.MaxValue, 0).Result is TurnResult.Serves;

    /// <summary>The order of turns: servers that can prove a change, then the last one that users can reach, then the rest.</summary>
    public static int Rank(FleetData fleet, FleetNode node) =>
        !CanProve(fleet, node) ? 2
        : IsLastReachable(fleet, node) ? 1
        : 0;

    /// <summary>Why a change has stopped, as a sentence without its period.</summary>
    public static string Cause(string server, string change, string symptom) =>
        FleetRules.ToText($"{server} stopped serving after {change}: {symptom}");

    private static bool IsLastReachable(FleetData fleet, FleetNode node) =>
        fleet.Nodes.Values.All(one => (fleet.Server(one) is { AcceptsUsers: true, HasPublicAddress: true }) == (one.Name == node.Name));

    // Failed checks mark a server as down only if another server passes them, so they are all the evidence that a single server has.
    // A new config may add an inbound that never worked, so with one, only a failure of all inbounds counts.
    private static CheckResult? LatestFailedInbound(FleetData fleet, string server) =>
        fleet
            .ChecksOf(server)
            .Results.Where(result => result is { IsRequest: true, Stage: not CheckStage.Unchecked })
            .GroupBy(result => fleet.DocumentOn(server).Version == fleet.Vpn.Version ? result.Inbound : "")
            .Where(requests => requests.All(result => result is { IsFailure: true, IsAdvisory: false }))
            .SelectMany(requests => requests)
            .MaxBy(result => result.SinceUnixMs);
}
