using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Edge;

/// <summary>The API for entry servers.</summary>
internal static class EntryOperations
{
    private static readonly EdgeJson Json = new(ContractJson.CreateOptions());

    public static readonly ApiOperation<NameRequest, EntryResponse> Enable = Declare(
        "enableEntryServer",
        "PUT /servers/{name}/entry",
        "Turn an exit node into an entry server, which only forwards users.",
        isEntry: true
    );

    public static readonly ApiOperation<NameRequest, EntryResponse> Disable = Declare(
        "disableEntryServer",
        "DELETE /servers/{name}/entry",
        "Turn an entry server into an exit node, which receives users and keys.",
        isEntry: false
    );

    private static ApiOperation<NameRequest, EntryResponse> Declare(string id, string route, string summary, bool isEntry)
    {
        return new(Json, id, route, Scopes.Admin, summary, SendAsync) { Recover = Describe, IsSecurityEvent = true };

        async Task<EntryResponse> SendAsync(NameRequest request, RequestContext context)
        {
            await context.SendAsync(
                new Command
                {
                    SetEntry = new SetEntry { Name = request.Name, IsEntry = isEntry },
                }
            );
            return Describe(request, context);
        }
    }

    private static EntryResponse Describe(NameRequest request, RequestContext context) =>
        context.Fleet.Nodes.GetValueOrDefault(request.Name) is { } node
            ? new EntryResponse(node.Name, node.IsEntry, node.ServicePort, !node.WasAlwaysEntry, node.Control == ControlState.Reachable)
            : throw OperatorException.NotFound($"{request.Name} has left the fleet.");
}
