using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn.Impact;
using NexaLoak.Orchestrator.Features.Vpn.Rollouts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Vpn.Engines;

/// <summary>The API for the version of the VPN engine.</summary>
internal static class EngineOperations
{
    public static readonly ApiOperation<EmptyRequest, EngineResponse> Get = new(
        VpnOperations.Json,
        "getEngine",
        "GET /vpn/engine",
        Scopes.Read,
        "Show the versions of the VPN engine.",
        (_, context) => ToResponse(context.Fleet)
    );

    public static readonly ApiOperation<EnginePinRequest, EngineResponse> Pin = new(
        VpnOperations.Json,
        "pinEngine",
        "PUT /vpn/engine",
        Scopes.Operate,
        "Roll out a version that the fleet or a server has.",
        PinAsync
    );

    public static readonly ApiOperation<EngineFileRequest, EngineResponse> InstallFile = new(
        VpnOperations.Json,
        "installEngineFile",
        "POST /vpn/engine/file",
        Scopes.Admin,
        "Upload the engine's program or the zip of a release, distribute it, and roll it out.",
        async (request, context) =>
        {
            context.RequireMayRunPrograms("nexaloak vpn engine install");
            AccessImpact? impact = await context
                .Get<EngineInstaller>()
                .InstallFileAsync(request, context.Http.Request.Body, context.Cancellation);
            return ToResponse(context.Fleet) with { Impact = impact };
        }
    )
    {
        MaxUploadBytes = EngineBuild.MaxBytes,
        Recover = (_, context) => ToResponse(context.Fleet),
    };

    public static readonly ApiOperation<EngineReleaseRequest, EngineResponse> InstallRelease = new(
        VpnOperations.Json,
        "installEngineRelease",
        "POST /vpn/engine/release",
        Scopes.Admin,
        "Download an official release of the engine, verify its checksum, distribute it, and roll it out.",
        async (request, context) =>
        {
            if (request.BaseUrl is not null)
            {
                context.RequireMayRunPrograms("baseUrl");
            }

            AccessImpact? impact = await context.Get<EngineInstaller>().InstallReleaseAsync(request, context.Cancellation);
            EngineResponse engine = ToResponse(context.Fleet) with { Impact = impact };
            return context.IsDryRun && EngineInstaller.NameIn(request) is { } name ? engine with { Requested = name } : engine;
        }
    )
    {
        Recover = (_, context) => ToResponse(context.Fleet),
    };

    /// <summary>Adds the voters' part.</summary>
    public static IServiceCollection AddEngineRollout(this IServiceCollection services) =>
        services
            .AddSingleton<EngineInstaller>()
            .AddSingleton<IEngineSupply, EngineSupply>()
            .AddController<EngineRollout>()
            .AddController<VpnRolloutController>();

    /// <summary>Adds the routes.</summary>
    public static void MapEngines(this IEndpointRouteBuilder routes) => routes.MapOperations(Get, Pin, InstallFile, InstallRelease);

    private static async Task<EngineResponse> PinAsync(EnginePinRequest request, RequestContext context)
    {
        (FleetEngine engine, string name) = (context.Fleet.Engine, request.Name);
        string version = engine
            .Offers.Values.Append(engine.Name)
            .Concat(engine.Builds.Select(build => build.Name))
            .Concat(engine.Stocks.Values.SelectMany(stock => stock.Names))
            .Concat(engine.Past)
            .FirstOrDefault(known =>
                known.Equals(name, StringComparison.OrdinalIgnoreCase) || known.EndsWith($" {name}", StringComparison.Ordinal)
            )
            ?? throw OperatorException.NotFound(
                $"No server has {FleetRules.ToText(name)}. Install it first. {EngineText.Describe(ToResponse(context.Fleet))}"
            );
        AccessImpact? impact = context.Get<ImpactCheck>().Require(context.Fleet, version, request.Force);
        await context.SendAsync(
            CommandKinds.IsAgreed(context.Fleet, Command.KindOneofCase.RequestEngine)
                ? new Command { RequestEngine = new RequestEngine { Name = version } }
                : new Command { PinEngine = new PinEngine { Name = version } }
        );
        return ToResponse(context.Fleet) with { Impact = impact };
    }

    private static EngineResponse ToResponse(FleetData fleet)
    {
        FleetEngine engine = fleet.Engine;
        return new EngineResponse(
            engine.Name.NullIfEmpty(),
            VpnRevisions.IsEngineRequested(fleet) ? null : CanaryOf(fleet.VpnRollout),
            [.. engine.Offers.Select(offer => new EngineInstallation(offer.Key, offer.Value, engine.Past.Contains(offer.Value)))],
            fleet.VpnRollout.Rollback is { } rollback && rollback.Inputs.Contains(VpnRevisions.EngineInput)
                ? rollback.Cause
                : engine.Failure.NullIfEmpty(),
            engine.Requested.NullIfEmpty(),
            [.. engine.Builds.Select(build => new EngineFile(build.Name, build.Architecture, build.Hash, build.Size))],
            [.. EngineFindings.Failures(fleet).Select(one => new MissingEngine(one.Key, one.Value.Failed, one.Value.Error))],
            EngineRequests.MissingArchitectures(fleet, VpnRevisions.QueuedEngine(fleet))
        );
    }

    private static EngineCanary? CanaryOf(VpnRollout rollout) =>
        rollout.Engine.Length > 0 && rollout.Steps.Keys.Where(rollout.RunsCandidate).ToArray() is [var server]
            ? new EngineCanary(rollout.Engine, server, Timestamp.Of(rollout.Steps[server].SinceUnixMs) + VpnRollout.EngineTrial)
            : null;
}
