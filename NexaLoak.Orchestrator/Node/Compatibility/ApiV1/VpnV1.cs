using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Impact;
using NexaLoak.Orchestrator.Features.Vpn.Presets;
using NexaLoak.Orchestrator.Features.Vpn.Rollouts;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>The v1 routes for the VPN config, the engine and the services.</summary>
internal static class VpnV1
{
    public static V1Route[] Routes =>
        [
            new V1Route<VpnTemplateRequest, VpnTemplateUpdateResponse>(VpnOperations.SetTemplate, "POST /vpn", (update, _) =>
                Describe(update, isDryRun: false)
            )
            {
                BodyField = "content",
                DryRunText = (update, _) => Describe(update, isDryRun: true),
            },
            new V1Route<EmptyRequest, VpnConfigResponse>(VpnOperations.GetConfig, "GET /vpn", (config, _) => config.Content)
            {
                Json = (config, _) => Parse(config.Content),
            },
            new V1Route<EmptyRequest, VpnStatusResponse>(VpnOperations.GetStatus, "GET /vpn/refusal", (status, _) =>
                status.TemplateError ?? ""
            ),
            new V1Route<EmptyRequest, VpnTemplateResponse>(VpnOperations.GetTemplate, "GET /vpn/document", (template, _) =>
                template.Content
            )
            {
                Json = (template, _) => Parse(template.Content),
            },
            new V1Route<EmptyRequest, EngineResponse>(EngineOperations.Get, "GET /engine/", (engine, _) => EngineText.Describe(engine)),
            new V1Route<EnginePinRequest, EngineResponse>(EngineOperations.Pin, "POST /engine/", Describe),
            new V1Route<EngineFileRequest, EngineResponse>(EngineOperations.InstallFile, "POST /engine/file", Describe),
            new V1Route<EngineReleaseRequest, EngineResponse>(EngineOperations.InstallRelease, "POST /engine/release", Describe)
            {
                DryRunText = (engine, _) => EngineText.DescribeDryRun(engine) + ImpactText.Describe(engine.Impact),
            },
            new V1Route<EmptyRequest, VpnRolloutResponse>(VpnRolloutOperations.Get, "GET /vpn/rollout", (rollout, _) =>
                VpnRolloutText.Describe(rollout)
            ),
            new V1Route<EmptyRequest, VpnRolloutResponse>(VpnRolloutOperations.Force, "POST /vpn/rollout/force", (rollout, context) =>
                $"The servers apply the change now, without checks.{ImpactText.Describe(rollout.Impact)}{WarnOfUnreached(context)}"
            )
            {
                DryRunText = (rollout, _) => $"The change can be forced. Nothing was changed.{ImpactText.Describe(rollout.Impact)}",
            },
            new V1Route<EmptyRequest, VpnRolloutResponse>(VpnRolloutOperations.Cancel, "POST /vpn/rollout/cancel", (_, context) =>
                $"No change is pending now. The stable revision has version {context.Fleet.Vpn.Version} of the VPN config. "
                + $"A rollout that had already finished is not undone.{WarnOfUnreached(context)}"
            ),
            new V1Route<PresetRequest, PresetResponse>(PresetOperations.Get, "GET /vpn/presets/{name}", (preset, _) => preset.Content),
            new V1Route<PresetRequest, PresetUpdateResponse>(PresetOperations.Apply, "POST /vpn/presets/{name}", (update, _) =>
                DescribeUpdate(update.Template) + DescribeDetails(update)
            )
            {
                DryRunText = (update, _) =>
                    $"The preset can be used; nothing was changed. {DescribeTest(update.Template)}{DescribeDetails(update)}",
            },
            ServiceRoute(VpnServiceOperations.Restart, "restart", _ =>
                "will restart. If it has connections and other servers can take its users, it is drained for up to a minute first."
            ),
            ServiceRoute(VpnServiceOperations.Start, "start", _ => "will start. Its address returns to DNS once it answers."),
            ServiceRoute(VpnServiceOperations.Stop, "stop", name =>
                "will stop, which disconnects its users. Its address will be removed from DNS if another server works. "
                + $"Start it again with 'nexaloak vpn start {name}'."
            ),
        ];

    /// <summary>The outcome of setting a template.</summary>
    public static string Describe(VpnTemplateUpdateResponse update, bool isDryRun) =>
        (isDryRun ? $"The VPN config is valid; nothing was changed. {DescribeTest(update)}" : DescribeUpdate(update))
        + InboundReportText.Describe(update);

    /// <summary>The last line of the outcome of a change that all servers must apply.</summary>
    public static string WarnOfUnreached(RequestContext context) => UnreachedServers.Warning(UnreachedServers.In(context.Fleet));

    private static string Describe(EngineResponse engine, RequestContext context) =>
        EngineText.DescribeRequest(engine) + ImpactText.Describe(engine.Impact) + WarnOfUnreached(context);

    private static V1Route<NameRequest, VpnServiceResponse> ServiceRoute(
        ApiOperation<NameRequest, VpnServiceResponse> operation,
        string verb,
        Func<string, string> outcome
    )
    {
        return new(operation, $"POST /servers/{{name}}/service/{verb}", (service, _) => Describe(service.Server))
        {
            DryRunText = (service, _) => $"Dry run: nothing was changed. Otherwise the result would be: {Describe(service.Server)}",
        };

        string Describe(string server) => $"The VPN service of {server} {outcome(server)}";
    }

    private static string DescribeDetails(PresetUpdateResponse update) =>
        InboundReportText.Describe(update.Template) + string.Concat(update.Notes.Select(note => $"\nNote: {note}"));

    private static JsonNode Parse(string config) => JsonNode.Parse(HashComments.Blank(config), documentOptions: OperatorDocument.Syntax)!;

    private static string DescribeUpdate(VpnTemplateUpdateResponse update) =>
        update switch
        {
            { Changed: false } => $"The fleet already has this VPN config, as version {update.Version}.",
            { RollingOut: true } => $"Rolling out version {update.Version}: see 'nexaloak vpn rollout'. {DescribeTest(update)}",
            _ => $"Version {update.Version} of the VPN config is now active. {DescribeTest(update)}",
        };

    private static string DescribeTest(VpnTemplateUpdateResponse update) =>
        update.TestedBy is null
            ? "No engine has tested it, since this node does not run its VPN service (vpn.run). "
                + "To start the service with it, set vpn.run to \"child\" in each server's nexaloak.json and restart the nodes."
            : $"{update.TestedBy} accepts it on this server.";
}
