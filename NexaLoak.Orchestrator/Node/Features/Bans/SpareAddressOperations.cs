using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Bans;

/// <summary>The API for spare addresses. A read-only token does not see them.</summary>
internal static class SpareAddressOperations
{
    public static readonly ApiOperation<PageRequest, Page<SpareAddressResponse>> List = new(
        BanOperations.Json,
        "listSpareAddresses",
        "GET /spare-addresses",
        Scopes.Operate,
        "List the servers' spare addresses, and whether they work.",
        (request, context) => context.Page(request, context.Fleet.Bans.Spares.Values, spare => spare.Address, ToResponse)
    );

    public static readonly ApiOperation<SpareAddressRequest, SpareAddressResponse> Add = new(
        BanOperations.Json,
        "addSpareAddress",
        "PUT /servers/{name}/spare-addresses/{address}",
        Scopes.Operate,
        "Add a spare address, which replaces the server's address after a ban.",
        async (request, context) =>
        {
            await context.SendAsync(ToCommand(request, remove: false));
            return Read(request, context);
        }
    )
    {
        Recover = Read,
    };

    public static readonly ApiOperation<SpareAddressRequest, RemovedResponse> Remove = new(
        BanOperations.Json,
        "removeSpareAddress",
        "DELETE /servers/{name}/spare-addresses/{address}",
        Scopes.Operate,
        "Remove a spare address.",
        async (request, context) =>
        {
            await context.SendAsync(ToCommand(request, remove: true));
            return new RemovedResponse(request.Address);
        }
    )
    {
        Recover = (request, _) => new RemovedResponse(request.Address),
    };

    private static Command ToCommand(SpareAddressRequest request, bool remove) =>
        new()
        {
            SetSpareAddress = new SetSpareAddress
            {
                Server = request.Name,
                Address = request.Address,
                Remove = remove,
            },
        };

    private static SpareAddressResponse Read(SpareAddressRequest request, RequestContext context) =>
        ToResponse(
            context.Fleet.Bans.Spares.GetValueOrDefault(request.Address)
                ?? throw OperatorException.NotFound($"{request.Address} is no longer a spare address.")
        );

    private static SpareAddressResponse ToResponse(SpareAddress spare) =>
        new(
            spare.Server,
            spare.Address,
            spare.State switch
            {
                SpareState.Ready => "ready",
                SpareState.Unreachable => "unreachable",
                SpareState.InUse => "in_use",
                _ => "untested",
            },
            Timestamp.Of(spare.SinceUnixMs)
        );
}
