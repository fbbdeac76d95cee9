using System.Buffers;
using System.IO.Pipelines;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Raft.Core.Groups;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Transport.Grpc.Admin.Requests;
using Raft.Transport.Grpc.Hosting;

namespace Raft.Transport.Grpc.Admin;

/// <summary>The admin routes: those for operators, and those at which the leader takes what other members forward.</summary>
/// <remarks>No route uses POST, so a page of another origin cannot make a browser change the cluster.</remarks>
internal sealed class AdminRoutes(AdminCluster cluster)
{
    private const int MaxBodyBytes = 64 << 10;

    private readonly LeaderOperations _operations = new(cluster);
    private readonly LeaderRouter _router = new(cluster);

    public IEndpointConventionBuilder MapForOperators(IEndpointRouteBuilder endpoints, string prefix, AdminAccess access)
    {
        RouteGroupBuilder routes = endpoints.MapGroup(prefix);
        Map(HttpMethod.Get, "/status", context => AdminReply.Of(cluster.Find(GroupOf(context)).Status).SendAsync(context));
        Map(HttpMethod.Get, "/backup", BackUpAsync);
        Map(LeaderOperations.Activate.Method, LeaderOperations.Activate.Path, ActivateAsync);
        foreach (
            LeaderOperation operation in (LeaderOperation[])[LeaderOperations.ListMembers, _operations.ChangeMembers, _operations.Transfer]
        )
        {
            Map(operation.Method, operation.Path, context => RouteAsync(context, operation));
        }

        // Before the next call, which allows anonymous callers in order to skip the fallback policy.
        ((IEndpointConventionBuilder)routes).Finally(AdminAccess.NoteStatedAccess);
        return routes.SkipFallbackPolicy();

        void Map(HttpMethod method, string path, RequestDelegate answer) =>
            routes.MapMethods(path, [method.Method], context => AnswerAsync(context, access.Require, answer));
    }

    public void MapForPeers(IEndpointRouteBuilder server)
    {
        RouteGroupBuilder routes = server.MapGroup(LeaderRouter.PeerPrefix);
        LeaderOperation[] operations =
        [
            LeaderOperations.ListMembers,
            _operations.ChangeMembers,
            _operations.Transfer,
            LeaderOperations.Activate,
        ];
        foreach (LeaderOperation operation in operations)
        {
            RequestDelegate answer = context => RunForPeerAsync(context, operation);
            routes.MapMethods(operation.Path, [operation.Method.Method], context => AnswerAsync(context, RequireMember, answer));
        }

        routes.SkipFallbackPolicy();
    }

    private static async Task AnswerAsync(HttpContext context, Action<HttpContext> authorize, RequestDelegate answer)
    {
        context.Response.Headers.CacheControl = "no-store";
        try
        {
            authorize(context);
            await answer(context).ConfigureAwait(false);
        }
        catch (Exception error) when (!context.Response.HasStarted && AdminReply.Of(error) is { } reply)
        {
            await reply.SendAsync(context).ConfigureAwait(false);
        }
    }

    /// <summary>A certificate alone is not enough: a removed node still has one.</summary>
    private void RequireMember(HttpContext context)
    {
        NodeId peer;
        try
        {
            peer = cluster.Transport!.Authenticate(context);
        }
        catch (RpcException refusal)
        {
            throw new AdminException(StatusCodes.Status403Forbidden, refusal.Status.Detail, refusal);
        }

        if (!cluster.Node.Status.Configuration.Contains(peer))
        {
            throw new AdminException(StatusCodes.Status403Forbidden, $"Node {peer} is not a member of the cluster. Ask a member.");
        }
    }

    private async Task RouteAsync(HttpContext context, LeaderOperation operation)
    {
        byte[] body = await ReadBodyAsync(context).ConfigureAwait(false);
        AdminReply reply = await _router.RunAsync(operation, GroupOf(context), body, context.RequestAborted).ConfigureAwait(false);
        await reply.SendAsync(context).ConfigureAwait(false);
    }

    private async Task RunForPeerAsync(HttpContext context, LeaderOperation operation)
    {
        byte[] body = await ReadBodyAsync(context).ConfigureAwait(false);
        AdminReply reply;
        try
        {
            reply = await operation.RunAsync(cluster.Find(GroupOf(context)), body, context.RequestAborted).ConfigureAwait(false);
        }
        catch (NotLeaderException error)
        {
            reply = AdminReply.Error(LeaderRouter.NotLeader, error.Message);
        }

        await reply.SendAsync(context).ConfigureAwait(false);
    }

    /// <summary>With groups, a request that names none is for all of them, because the catalog has no versions.</summary>
    private async Task ActivateAsync(HttpContext context)
    {
        if (cluster.Groups is not { } groups || GroupOf(context) is not null)
        {
            await RouteAsync(context, LeaderOperations.Activate).ConfigureAwait(false);
            return;
        }

        byte[] body = await ReadBodyAsync(context).ConfigureAwait(false);
        int version = VersionRequest.ReadVersion(body);
        await cluster.Node.ReadBarrierAsync(ReadConsistency.Linearizable, context.RequestAborted).ConfigureAwait(false);
        if (groups.GetReadiness() is { State: not RaftHealthState.Healthy } unready)
        {
            throw new AdminException(StatusCodes.Status503ServiceUnavailable, $"{unready.Reason} Try again, or ask another node.");
        }

        foreach (RaftGroup group in groups.List())
        {
            await ActivateGroupAsync(group.Name, body, context.RequestAborted).ConfigureAwait(false);
        }

        await AdminReply.Of(json => json.WriteNumber("activeVersion", version)).SendAsync(context).ConfigureAwait(false);
    }

    private async Task ActivateGroupAsync(string group, byte[] body, CancellationToken cancellationToken)
    {
        AdminReply reply;
        try
        {
            reply = await _router.RunAsync(LeaderOperations.Activate, group, body, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception error) when (AdminReply.Of(error) is { } failure)
        {
            reply = failure;
        }

        if (reply.Status != StatusCodes.Status200OK)
        {
            throw new AdminException(reply.Status, $"Group {group}: {reply.ReadError()} The groups before it have the version.");
        }
    }

    private async Task BackUpAsync(HttpContext context)
    {
        if (GroupOf(context) is not null)
        {
            throw new AdminException(StatusCodes.Status400BadRequest, "A backup always has all groups. Leave out the group.");
        }

        (HttpResponse response, CancellationToken aborted) = (context.Response, context.RequestAborted);
        response.ContentType = "application/octet-stream";
        try
        {
            await cluster.Node.ReadBarrierAsync(ReadConsistency.Linearizable, aborted).ConfigureAwait(false);
            Task backup = cluster.Groups?.BackupAsync(response.Body, aborted) ?? cluster.Node.BackupAsync(response.Body, aborted);
            await backup.ConfigureAwait(false);
        }
        catch (NotSupportedException error) when (!response.HasStarted)
        {
            throw new AdminException(StatusCodes.Status409Conflict, error.Message, error);
        }
        catch (Exception error) when (!response.HasStarted && !aborted.IsCancellationRequested && AdminReply.Of(error) is null)
        {
            throw new AdminException(StatusCodes.Status500InternalServerError, $"The backup failed. {error.Message}", error);
        }
    }

    private static string? GroupOf(HttpContext context) =>
        context.Request.Query.Keys.FirstOrDefault(static key => key != "group") is { } unknown
            ? throw new AdminException(StatusCodes.Status400BadRequest, $"There is no parameter '{unknown}'. Send a change as JSON.")
            : context.Request.Query["group"];

    private static async Task<byte[]> ReadBodyAsync(HttpContext context)
    {
        PipeReader reader = context.Request.BodyReader;
        ReadResult read = await reader.ReadAtLeastAsync(MaxBodyBytes + 1, context.RequestAborted).ConfigureAwait(false);
        byte[] body = read.Buffer.ToArray();
        reader.AdvanceTo(read.Buffer.End);
        return body.Length <= MaxBodyBytes
            ? body
            : throw new AdminException(StatusCodes.Status413PayloadTooLarge, $"A request can have at most {MaxBodyBytes} bytes.");
    }
}
