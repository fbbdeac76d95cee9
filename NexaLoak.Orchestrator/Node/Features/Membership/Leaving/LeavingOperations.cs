using Google.Protobuf;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Membership.Leaving;

/// <summary>The API for draining and removing servers.</summary>
internal static class LeavingOperations
{
    /// <summary>How long users need to leave a drained server: clients keep an address beyond its TTL.</summary>
    public const int DefaultWaitSeconds = 600;

    private static readonly LeavingJson Json = new(ContractJson.CreateOptions());

    public static readonly ApiOperation<NameRequest, DrainResponse> Drain = SetDrained(
        "drainServer",
        "POST /servers/{name}/drain",
        "Remove a server from DNS. Connected users may stay.",
        isDrained: true
    );

    public static readonly ApiOperation<NameRequest, DrainResponse> Undrain = SetDrained(
        "undrainServer",
        "POST /servers/{name}/undrain",
        "Publish a drained server again once it is healthy.",
        isDrained: false
    );

    public static readonly ApiOperation<ServerRemovalRequest, ServerRemovalResponse> Remove = new(
        Json,
        "removeServer",
        "DELETE /servers/{name}",
        Scopes.Operate,
        "Drain a server, then remove it from the fleet.",
        RemoveAsync
    )
    {
        IsSecurityEvent = true,
    };

    /// <summary>Adds the routes.</summary>
    public static void MapLeaving(this IEndpointRouteBuilder routes) => routes.MapOperations(Drain, Undrain, Remove);

    private static ApiOperation<NameRequest, DrainResponse> SetDrained(string id, string route, string summary, bool isDrained)
    {
        return new(Json, id, route, Scopes.Operate, summary, SendAsync) { Recover = Describe };

        async Task<DrainResponse> SendAsync(NameRequest request, RequestContext context)
        {
            await context.SendAsync(
                !isDrained && CommandKinds.IsAgreed(context.Fleet, Command.KindOneofCase.UndrainNode)
                    ? new Command { UndrainNode = new UndrainNode { Name = request.Name } }
                    : new Command
                    {
                        DrainNode = new DrainNode { Name = request.Name, IsOver = !isDrained },
                    }
            );
            return Describe(request, context);
        }

        DrainResponse Describe(NameRequest request, RequestContext context) =>
            new(request.Name, isDrained, CountOtherPublished(context.Fleet, request.Name));
    }

    private static async Task<ServerRemovalResponse> RemoveAsync(ServerRemovalRequest request, RequestContext context)
    {
        if (request.WaitSeconds < 0 && !context.IsCompatibility)
        {
            throw OperatorException.Invalid("'waitSeconds' must not be negative. Use 0 to remove the server at once.");
        }

        string signature = request.Signature ?? "";
        if (signature.Length % 2 != 0 || !signature.All(char.IsAsciiHexDigit))
        {
            throw OperatorException.Invalid("'signature' is not hexadecimal. Leave it out, or use 'nexaloak servers remove'.");
        }

        // A crashed server has no users to wait for.
        bool isSeized = request.Seized ?? false;
        bool isCrashed = context.Fleet.FindServer(request.Name) is { HasCrashed: true };
        int waitSeconds = isSeized || isCrashed ? 0 : request.WaitSeconds ?? DefaultWaitSeconds;
        long due = context.NowUnixMs + (waitSeconds * TimeSpan.MillisecondsPerSecond);
        FleetData before = context.Fleet;
        if (waitSeconds == 0 && before.Nodes.GetValueOrDefault(request.Name) is { } node && Removals.IsLastResort(before, node))
        {
            // Any time after the drain would count as a waiting time, and the removal would pause.
            due = Math.Min(due, before.Server(node).DrainedSince ?? due);
        }

        await context.SendAsync(
            new Command
            {
                RemoveNode = new RemoveNode
                {
                    Name = request.Name,
                    IsSeized = isSeized,
                    DueUnixMs = due,
                    Signature = ByteString.CopyFrom(Convert.FromHexString(signature)),
                },
            }
        );

        FleetData fleet = context.Fleet;
        DateTimeOffset removalAt = Timestamp.OrNull(fleet.FindServer(request.Name)?.LeavesAt ?? 0) ?? Timestamp.Of(due);
        return new ServerRemovalResponse(request.Name, isSeized, waitSeconds, removalAt, CountOtherPublished(fleet, request.Name));
    }

    /// <summary>How many other servers are in DNS. The last address is never removed.</summary>
    public static int CountOtherPublished(FleetData fleet, string name) =>
        fleet.Published.Values.Select(published => published.Node).Where(node => node != name).Distinct().Count();
}
