using System.Security.Cryptography;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Upgrades;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Upgrades;

/// <summary>The API for upgrading the fleet.</summary>
internal static class UpgradeOperations
{
    private static readonly UpgradesJson Json = new(ContractJson.CreateOptions());

    public static readonly ApiOperation<EmptyRequest, UpgradeResponse> Get = new(
        Json,
        "getUpgrade",
        "GET /upgrade",
        Scopes.Read,
        "Show the progress of the upgrade.",
        (_, context) => ToResponse(context.Fleet)
    );

    public static readonly ApiOperation<UpgradeRequest, UpgradeResponse> Start = new(
        Json,
        "startUpgrade",
        "POST /upgrade",
        Scopes.Admin,
        "Upload a Debian package, and install it on one server at a time.",
        StartAsync
    )
    {
        MaxUploadBytes = PackageShelf.MostBytes,
        Recover = (_, context) => ToResponse(context.Fleet),
    };

    public static readonly ApiOperation<EmptyRequest, UpgradeFinishResponse> Finish = new(
        Json,
        "finishUpgrade",
        "POST /upgrade/finish",
        Scopes.Admin,
        "Activate the new version's features. No rollback is possible afterwards.",
        (_, context) => context.Get<UpgradeFinisher>().FinishAsync(context.Cancellation)
    )
    {
        IsResumable = true,
    };

    /// <summary>Adds the routes.</summary>
    public static void MapUpgrades(this IEndpointRouteBuilder routes) => routes.MapOperations(Get, Start, Finish);

    private static async Task<UpgradeResponse> StartAsync(UpgradeRequest request, RequestContext context)
    {
        context.RequireMayRunPrograms("nexaloak upgrade");
        await context.Get<FleetRequests>().WaitForAgreementAsync(Command.KindOneofCase.BeginRollout, context.Cancellation);
        Stream package = context.Http.Request.Body;
        string hash = context.IsDryRun
            ? Convert.ToHexStringLower(await SHA256.HashDataAsync(package, context.Cancellation))
            : await context.Get<PackageShelf>().TakeInAsync(package, context.Cancellation);
        var begin = new BeginRollout
        {
            Hash = hash,
            Version = request.Version,
            Architecture = request.Architecture,
            Author = FleetRules.ToText(context.Caller.Name),
        };
        await context.SendAsync(UpgradeCommands.ToCommand(context.Fleet, begin));
        return ToResponse(context.Fleet) with { Version = request.Version };
    }

    private static UpgradeResponse ToResponse(FleetData fleet)
    {
        Rollout? rollout = fleet.Rollout;
        bool awaitsFinish = CommandKinds.AwaitsFinish(fleet);
        string state = rollout?.State switch
        {
            RolloutState.Running => "running",
            RolloutState.Stopped => "failed",
            _ => rollout is not null || awaitsFinish ? "awaiting_finish" : "none",
        };
        return new UpgradeResponse(
            state,
            rollout?.Version,
            Timestamp.OrNull(rollout?.BegunUnixMs ?? 0),
            rollout is { Current.Length: > 0 } ? rollout.Current : null,
            rollout is { Failure.Length: > 0 } ? rollout.Failure : null,
            [.. fleet.Nodes.Values.Where(node => rollout?.IsSettled(node) is false).Select(node => node.Name)],
            awaitsFinish ? ServerVersion.TooOldFor(fleet, CommandKinds.Known) : ServerVersion.TooOldFor(fleet, fleet.AgreedKinds)
        );
    }
}
