using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn.Impact;
using NexaLoak.Orchestrator.Features.Vpn.Presets;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Presets;

namespace NexaLoak.Orchestrator.Features.Vpn.Paths;

/// <summary>The API that changes the client paths in the VPN config.</summary>
internal static class PathOperations
{
    private static readonly PathJson Json = new(ContractJson.CreateOptions());

    public static readonly ApiOperation<PathRequest, VpnTemplateUpdateResponse> Add = new(
        Json,
        "addVpnPath",
        "POST /vpn/paths",
        Scopes.Admin,
        "Add a client path to the VPN config. Existing links keep working.",
        AddAsync
    );

    public static readonly ApiOperation<PathRemovalRequest, VpnTemplateUpdateResponse> Remove = new(
        Json,
        "removeVpnPath",
        "POST /vpn/paths/remove",
        Scopes.Admin,
        "Remove a client path from the VPN config.",
        (request, context) => EditAsync(request, context, setup => Without(setup, request, context))
    );

    public static readonly ApiOperation<ReservesRequest, VpnTemplateUpdateResponse> AddReserves = new(
        Json,
        "addVpnReserves",
        "POST /vpn/reserves",
        Scopes.Admin,
        "Add the reserves of the preset reality to the VPN config, which breaks no link, or move them to another port.",
        (request, context) => EditAsync(request, context, setup => WithReserves(PathEditor.Parse(setup), request.Port, context))
    );

    /// <summary>Adds the routes.</summary>
    public static void MapPaths(this IEndpointRouteBuilder routes) => routes.MapOperations(Add, Remove, AddReserves);

    private static async Task<VpnTemplateUpdateResponse> AddAsync(PathRequest request, RequestContext context)
    {
        OfferedLink[] added = [];
        VpnTemplateUpdateResponse update = await EditAsync(request, context, With);
        return update with
        {
            Inbounds = [.. (update.Inbounds ?? []).Where(inbound => added.Any(link => link.Inbound == inbound.Name))],
            Notes = [.. update.Notes ?? [], .. AddedPathText.Of(added)],
        };

        JsonObject With(AccessSetup setup)
        {
            JsonObject changed = PathEditor.Add(setup, request);
            added = PathEditor.Added(setup, changed);
            return changed;
        }
    }

    // The engine logs a connection's inbound, but not its SNI or fingerprint.
    private static JsonObject Without(AccessSetup setup, PathRemovalRequest request, RequestContext context)
    {
        JsonObject changed = PathEditor.Remove(setup, request);
        long now = context.Get<TimeProvider>().GetUtcNow().ToUnixTimeMilliseconds();
        if (PathEditor.IsGivenOut(context.Get<ImpactCheck>().Stable(context.Fleet), request.Id, now))
        {
            context.Warn(
                Message.Of(
                    "path_use_unknown",
                    $"The fleet cannot see who uses this path. Users whose network admits no other lose access, and cannot update "
                        + $"their subscriptions. Remove it only if it has stopped working for them, or they have another."
                )
            );
        }

        return changed;
    }

    private static JsonObject WithReserves(JsonObject root, int? port, RequestContext context)
    {
        if (AddedReserves.AreIn(root))
        {
            return port is { } wanted ? AddedReserves.Move(root, wanted, context.Get<VpnSettings>().Port) : root;
        }

        if (AddedReserves.MissRules(root))
        {
            context.Warn(
                Message.Of("reserves_miss_rules", $"Routing rules with inboundTag apply to the reserves only if you add their tags.")
            );
        }

        return context.Get<PresetService>().AddReserves(root, port, context.Fleet);
    }

    private static async Task<VpnTemplateUpdateResponse> EditAsync(
        ForceRequest request,
        RequestContext context,
        Func<AccessSetup, JsonObject> edit
    )
    {
        FleetData fleet = await context.Get<FleetUpdates>().ReadAsync(context.Cancellation);
        if (fleet.LatestDocument.Version == 0)
        {
            throw new OperatorException(VpnOperations.NoDocument);
        }

        AccessSetup setup = context.Get<ImpactCheck>().Latest(fleet);
        JsonObject edited = edit(setup);
        string text = JsonNode.DeepEquals(edited, PathEditor.Parse(setup)) ? setup.Template : edited.ToJsonString(ReadableJson.Options);
        if (text != setup.Template && HasComments(setup.Template))
        {
            context.Warn(
                Message.Of("comments_removed", $"This removes the comments from the VPN config. To keep them, edit its text instead.")
            );
        }

        return await VpnOperations.SetAsync(new VpnTemplateRequest(text) { Force = request.Force }, context, fleet.LatestDocument.Version);
    }

    private static bool HasComments(string config)
    {
        var options = new JsonReaderOptions { CommentHandling = JsonCommentHandling.Allow, AllowTrailingCommas = true };
        var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(config), options);
        bool hasComments = HashComments.Blank(config) != config;
        while (!hasComments && reader.Read())
        {
            hasComments = reader.TokenType == JsonTokenType.Comment;
        }

        return hasComments;
    }
}
