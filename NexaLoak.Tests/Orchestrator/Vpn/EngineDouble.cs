using System.Buffers.Binary;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>An engine's API where only what is said matters: gRPC by hand, so that it knows no more of the messages than their bytes.</summary>
internal static class EngineDouble
{
    private const int FrameHead = 5;

    /// <summary>Listens at a Unix socket.</summary>
    /// <param name="socket">The socket.</param>
    /// <param name="answer">Makes the answer to a message, by the path that it came to.</param>
    public static async Task<WebApplication> ListenAsync(string socket, Func<string, byte[], byte[]> answer)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.ListenUnixSocket(socket, listen => listen.Protocols = HttpProtocols.Http2));
        WebApplication engine = builder.Build();
        engine.Run(async context =>
        {
            using var body = new MemoryStream();
            await context.Request.Body.CopyToAsync(body);
            byte[] message = answer(context.Request.Path.Value!, body.ToArray()[FrameHead..]);
            byte[] head = new byte[FrameHead];
            BinaryPrimitives.WriteInt32BigEndian(head.AsSpan(1), message.Length);
            context.Response.ContentType = "application/grpc";
            context.Response.DeclareTrailer("grpc-status");
            await context.Response.Body.WriteAsync((byte[])[.. head, .. message]);
            context.Response.AppendTrailer("grpc-status", "0");
        });
        await engine.StartAsync();
        return engine;
    }
}
