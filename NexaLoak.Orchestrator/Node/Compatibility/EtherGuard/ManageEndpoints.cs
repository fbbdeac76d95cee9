using System.Globalization;
using Google.Protobuf;
using Microsoft.AspNetCore.Mvc;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Compatibility.ApiV1;
using NexaLoak.Orchestrator.Features.Mesh;
using NexaLoak.Orchestrator.Features.Mesh.Guests;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Mesh;
using NexaLoak.Orchestrator.Fleet.Mesh.Guests;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Compatibility.EtherGuard;

/// <summary>The routes of EtherGuard's super node by which a network is managed, with their parameters and answers, so that what was written for one works here.</summary>
internal static class ManageEndpoints
{
    /// <summary>What their paths begin with.</summary>
    public const string Prefix = "/eg_net/eg_api/manage";

    private const long LargestForm = 1 << 20;
    private static readonly string[] Methods = ["GET", "POST"];

    /// <summary>Adds the routes, and those by which an operator sets their passwords and the ways by hand.</summary>
    public static void MapManage(this IEndpointRouteBuilder routes)
    {
        RouteGroupBuilder group = routes.MapGroup(Prefix).RequireKnownHost().ExcludeFromDescription()
            .WithMetadata(new RequestSizeLimitAttribute(LargestForm));
        Map(group, "/super/state", MeshOperations.Get, ManageSettings.ShowState, (_, services) =>
            Task.FromResult(new SuperState(services.GetRequiredService<FleetState>().View.Fleet).ToJson().ToJsonString()), "application/json");
        Map(group, "/super/update", MeshOperations.UpdateSettings, ManageSettings.UpdateSuper, UpdateSuperAsync);
        Map(group, "/peer/add", GuestOperations.Create, ManageSettings.AddPeer, AddAsync);
        Map(group, "/peer/update", MeshOperations.SetCost, ManageSettings.UpdatePeer, UpdatePeerAsync);

        // Whoever shows a guest's private key may take that guest away, without a password.
        Map(group, "/peer/del", GuestOperations.Delete, null, DeleteAsync);

        routes.MapOperations(EtherGuardOperations.SetConfig, EtherGuardOperations.SetRoutes);
    }

    private static void Map(RouteGroupBuilder group, string path, ApiOperation auditedAs, string? part,
        Func<ManageRequest, IServiceProvider, Task<string>> handle, string form = "text/plain") =>
        group.MapMethods(path, Methods, async (HttpContext context) =>
        {
            (string answer, int status) = ("", StatusCodes.Status200OK);
            try
            {
                var request = await ManageRequest.ReadAsync(context);
                if (part is not null)
                {
                    request.Admit(part);
                }

                // What the fleet notes down names no parameters: some are secret.
                string subject = request.Has("NodeID") ? $" (NodeID={FleetRules.ToText(request.Find("NodeID"))})" : "";
                var audited = new RequestContext(context, auditedAs.Id + subject) { Caller = new Principal("manage API", Scopes.Operate) };
                answer = await audited.RunAsync(() => handle(request, context.RequestServices));
            }
            catch (ManageRefusalException refusal)
            {
                (answer, status) = (refusal.Message, refusal.Status);
            }
            catch (OperatorException refusal)
            {
                (answer, status) = (refusal.Message, StatusCodes.Status409Conflict);
            }

            return Results.Text($"{answer.TrimEnd()}\n", status == StatusCodes.Status200OK ? form : "text/plain", statusCode: status);
        });

    private static async Task<string> AddAsync(ManageRequest request, IServiceProvider services)
    {
        FleetData fleet = services.GetRequiredService<FleetState>().View.Fleet;
        var add = new AddGuest { Id = ReadId(request), Name = request.Get("Name"), Key = ReadKey(request, "PubKey"), SharedKey = request.Has("PSKey") ? ReadKey(request, "PSKey") : ByteString.Empty };
        FleetRequests requests = services.GetRequiredService<FleetRequests>();
        SetNextHops? table = null;
        if (fleet.Mesh.Settings.IsStatic)
        {
            // Looked at before the guest is let in, so that all happens or nothing.
            table = NextHopTable.Parse(request.Get("NextHopTable"), fleet, add.Id);
            if (FleetCommands.Apply(fleet, new Command { SetNextHops = table }, committedTerm: 0).Reply is { Accepted: false } refusal)
            {
                throw new OperatorException(refusal.Reason);
            }
        }

        Guest guest = await services.GetRequiredService<GuestService>().AddAsync(add, CancellationToken.None);
        if (table is not null)
        {
            await requests.SendAsync(new Command { SetNextHops = table }, CancellationToken.None);
        }

        return GuestFile.Of(services.GetRequiredService<FleetState>().View.Fleet, guest, services.GetRequiredService<ManageSettingsReader>().Current.EdgeTemplate);
    }

    private static async Task<string> DeleteAsync(ManageRequest request, IServiceProvider services)
    {
        FleetData fleet = services.GetRequiredService<FleetState>().View.Fleet;
        Guest? guest;
        if (request.HasPassword || !request.Has("PrivKey"))
        {
            request.Admit(ManageSettings.DelPeer);
            ulong id = ReadId(request);
            guest = fleet.Guests.GetValueOrDefault(id);
            if (fleet.NodeByRaftId(id) is { } server)
            {
                throw new ManageRefusalException(StatusCodes.Status409Conflict,
                    $"{id} is {server.Name}, a server of the fleet. Remove it with 'nexaloak servers remove {server.Name}'.");
            }
        }
        else
        {
            ByteString own = WireGuardKey.PublicOf(WireGuardKey.Parse(request.GetSecret("PrivKey")) ?? throw NoKey("PrivKey"));
            guest = fleet.Guests.Values.FirstOrDefault(known => known.Key == own);
        }

        await services.GetRequiredService<GuestService>().RemoveAsync(guest ?? throw Unknown(), CancellationToken.None);
        return guest.Id.ToString(CultureInfo.InvariantCulture);
    }

    private static async Task<string> UpdatePeerAsync(ManageRequest request, IServiceProvider services)
    {
        FleetData fleet = services.GetRequiredService<FleetState>().View.Fleet;
        ulong id = ReadId(request);
        return fleet.NodeByRaftId(id) is not { } server
                ? fleet.Guests.ContainsKey(id)
                    ? $"{id} is an external peer, which forwards no packets, so there is nothing to change."
                    : throw Unknown()
            : request.Has("AdditionalCost") ? MeshText.Describe(await services.GetRequiredService<MeshService>()
                .SetCostAsync(MeshText.ParseCost(server.Name, request.Find("AdditionalCost")), CancellationToken.None))
            : "Nothing was changed: the request has no AdditionalCost.";
    }

    private static async Task<string> UpdateSuperAsync(ManageRequest request, IServiceProvider services)
    {
        MeshSettings settings = services.GetRequiredService<FleetState>().View.Fleet.Mesh.Settings;
        string[] changes = [.. SettingWords.Of(settings).Select(setting => setting.Split('=')[0]).Where(request.Has).Select(name => $"{name}={request.Find(name)}")];
        try
        {
            if (changes.Aggregate(settings, SettingWords.Change).Objection is { } objection)
            {
                throw new ManageRefusalException(StatusCodes.Status400BadRequest, objection);
            }
        }
        catch (OperatorException error)
        {
            throw new ManageRefusalException(StatusCodes.Status400BadRequest, error.Message);
        }

        return changes.Length == 0 ? "Nothing was changed: the request has no setting of the mesh." : MeshText.Describe(
            await services.GetRequiredService<MeshService>().UpdateSettingsAsync(MeshText.ParseSettings(changes), CancellationToken.None));
    }

    private static ulong ReadId(ManageRequest request) => NodeIds.ParseOne(request.Get("NodeID"))
        ?? throw new ManageRefusalException(StatusCodes.Status400BadRequest, $"NodeID must be a number from 1 to {FleetGuests.HighestId}.");

    private static ByteString ReadKey(ManageRequest request, string name) => WireGuardKey.Parse(request.Get(name)) ?? throw NoKey(name);

    private static ManageRefusalException NoKey(string name) =>
        new(StatusCodes.Status400BadRequest, $"{name} is not a WireGuard key. Use 32 bytes in Base64, with every + written as %2B.");

    private static ManageRefusalException Unknown() => new(StatusCodes.Status404NotFound, "The mesh has no such node.");
}
