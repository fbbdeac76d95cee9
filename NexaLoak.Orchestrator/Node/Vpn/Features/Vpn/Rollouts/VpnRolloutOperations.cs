using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn.Impact;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Vpn.Rollouts;

/// <summary>The API for rollouts of the VPN config, its secrets and the engine version.</summary>
internal static class VpnRolloutOperations
{
    public static readonly ApiOperation<EmptyRequest, VpnRolloutResponse> Get = new(
        VpnOperations.Json,
        "getVpnRollout",
        "GET /vpn/rollout",
        Scopes.Read,
        "Show the rollout of a VPN config, certificate or engine version.",
        (_, context) =>
            ToResponse(context.Fleet, context.NowUnixMs) with
            {
                Stale = context.Http.Response.Headers.ContainsKey(RequestPipeline.StaleHeader),
            }
    );

    public static readonly ApiOperation<EmptyRequest, VpnRolloutResponse> Force = End(
        "force",
        "Apply the pending or rolled-back change on all servers at once.",
        isForced: true
    );

    public static readonly ApiOperation<EmptyRequest, VpnRolloutResponse> Cancel = End(
        "cancel",
        "Discard all pending changes, and dismiss a rollback.",
        isForced: false
    );

    /// <summary>Adds the routes.</summary>
    public static void MapVpnRollout(this IEndpointRouteBuilder routes) => routes.MapOperations(Get, Force, Cancel, LinkTest.Operation);

    private static ApiOperation<EmptyRequest, VpnRolloutResponse> End(string verb, string summary, bool isForced) =>
        new(VpnOperations.Json, $"{verb}VpnRollout", $"POST /vpn/rollout/{verb}", Scopes.Admin, summary, async (_, context) =>
        {
            AccessImpact? impact = isForced ? context.Get<ImpactCheck>().OfForcedRollout(context.Fleet) : null;
            await context.SendAsync(new Command { EndVpnRollout = new EndVpnRollout { IsForced = isForced } });
            return ToResponse(context.Fleet, context.NowUnixMs) with { Impact = impact };
        }) { Recover = (_, context) => ToResponse(context.Fleet, context.NowUnixMs) };

    /// <summary>A new name counts as about to be rolled out, until it needs the operator.</summary>
    internal static VpnRolloutResponse ToResponse(FleetData fleet, long nowUnixMs)
    {
        VpnRollout rollout = fleet.VpnRollout;
        string? change = (rollout.IsActive ? VpnRevisions.DescribeCandidate(fleet) : VpnRevisions.DescribeQueued(fleet)).NullIfEmpty();
        Verdict? name = change is null && rollout.Rollback is null ? NameFindings.Of(fleet, nowUnixMs).FirstOrDefault() : null;
        return new VpnRolloutResponse(
            name is { Level: VerdictLevel.Handled } ? Words.List(NameFindings.Pending(fleet)) : change,
            rollout.IsActive ? VpnRolloutFindings.Progress(fleet).Text
                : fleet.Engine.Requested.Length > 0 ? EngineFindings.Waiting(fleet).Text
                : name is not null ? $"{name.Headline}. {name.Doing} {name.You}"
                : null,
            rollout.Rollback?.Change,
            rollout.Rollback?.Cause,
            string.Join(' ', fleet.Vpn.Version, SetAt(SecretNames.DomainTls), SetAt(SecretNames.RealityKey), fleet.Engine.Name)
                + (SetAt(SecretNames.AdminTls) is { } admin ? $" {admin}" : ""),
            UnreachedServers.In(fleet)
        );

        long? SetAt(string secret) => fleet.Secrets.Secrets.GetValueOrDefault(secret)?.SetUnixMs;
    }
}
