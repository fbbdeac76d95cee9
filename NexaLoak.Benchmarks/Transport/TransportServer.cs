using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Raft.Transport.Grpc;
using Raft.Transport.Grpc.Hosting;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Benchmarks.Transport;

/// <summary>A web server that takes the calls of a transport, and does nothing else.</summary>
internal static class TransportServer
{
    /// <param name="transport">Gets the calls.</param>
    /// <param name="endPoint">Where to listen.</param>
    /// <param name="authentication">The node's credentials; <c>null</c> for plain text.</param>
    public static WebApplication Create(GrpcRaftTransport transport, IPEndPoint endPoint, PeerAuthentication? authentication)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(transport);

        // As in the server that AddRaft starts.
        builder.Services.AddSingleton<IMemoryPoolFactory<byte>>(LargeBlocks.Instance);
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.ListenRaft(endPoint, authentication));
        WebApplication server = builder.Build();
        server.MapRaft();
        return server;
    }
}
