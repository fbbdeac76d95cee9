using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Primitives;
using Raft.Core.Node;
using Raft.Core.Sessions;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>The server side of a <see cref="RaftClient"/> outside the cluster.</summary>
public static class RaftCommandEndpoints
{
    private const string ClusterHeader = "Raft-Cluster";

    /// <summary>
    /// Maps a POST endpoint that proposes its body as a session command and returns the reply. Its callers can send any command and use
    /// any session, so require authorization unless the network is trusted.
    /// </summary>
    /// <exception cref="InvalidOperationException">The node has no sessions.</exception>
    public static IEndpointConventionBuilder MapRaftCommands(this IEndpointRouteBuilder endpoints, string pattern)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        IServiceProvider services = endpoints.ServiceProvider;
        _ = services.GetService<RaftClient>()
            ?? throw new InvalidOperationException("MapRaftCommands needs sessions: call UseSessions on what AddRaft returns.");
        IRaft raft = services.GetRequiredService<IRaft>();
        RaftHostOptions options = services.GetRequiredService<IOptions<RaftHostOptions>>().Value;
        string cluster = Uri.EscapeDataString(options.ClusterId ?? "");
        RequestDelegate handler = async context =>
        {
            context.Response.Headers[ClusterHeader] = cluster;
            IResult result =
                context.Request.Headers.TryGetValue(ClusterHeader, out StringValues expected) && expected != cluster
                    ? Results.Text($"This node belongs to another cluster: {cluster}.", statusCode: StatusCodes.Status412PreconditionFailed)
                    : await ProposeAsync(raft, context.Request, options.Consensus.MaxEntryBytes, context.RequestAborted)
                        .ConfigureAwait(false);
            await result.ExecuteAsync(context).ConfigureAwait(false);
        };
        return endpoints.MapPost(pattern, handler);
    }

    private static async Task<IResult> ProposeAsync(IRaft raft, HttpRequest request, int maxBytes, CancellationToken cancellationToken)
    {
        ReadResult body = await request.BodyReader.ReadAtLeastAsync(maxBytes + 1, cancellationToken).ConfigureAwait(false);
        byte[] bytes = body.Buffer.ToArray();
        request.BodyReader.AdvanceTo(body.Buffer.End);
        if (bytes.Length > maxBytes)
        {
            return Results.Text($"A command can have at most {maxBytes} bytes.", statusCode: StatusCodes.Status413PayloadTooLarge);
        }

        // A browser cannot send this content type to another origin without permission.
        if (
            request.ContentType != "application/octet-stream"
            || !SessionCodec.TryDecode(bytes, out SessionCommand command)
            || command.Kind == SessionCommandKind.Configure
        )
        {
            return Results.Text(
                "The body is not a client's session command. Use RaftClient.Connect.",
                statusCode: StatusCodes.Status400BadRequest
            );
        }

        try
        {
            return Results.Bytes((await raft.ForwardAsync(bytes, cancellationToken).ConfigureAwait(false)).Reply);
        }
        catch (Exception error) when (LeaderRedirectExtensions.StatusOf(error) is { } status)
        {
            LeaderRedirectExtensions.DisconnectIfNotReady(request.HttpContext);
            return Results.Text(error.Message, statusCode: status);
        }
    }
}
