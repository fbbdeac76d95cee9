using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NexaLoak.Orchestrator.Demo.Emulators;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>Answers the gRPC call that changes an engine's users.</summary>
internal static class UsersApiMock
{
    private const int FrameHeaderBytes = 5;

    public static async Task<WebApplication> StartAsync(string socket, Func<AlterInboundRequest, CancellationToken, Task> handle)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton<IHostLifetime, EmbeddedHostLifetime>();
        builder
            .WebHost.UseKestrelCore()
            .ConfigureKestrel(kestrel => kestrel.ListenUnixSocket(socket, listen => listen.Protocols = HttpProtocols.Http2));
        WebApplication app = builder.Build();
        app.Run(async context =>
        {
            using var body = new MemoryStream();
            await context.Request.Body.CopyToAsync(body);
            AlterInboundRequest request = AlterInboundRequest.Parser.ParseFrom(body.ToArray()[FrameHeaderBytes..]);
            await handle(request, context.RequestAborted);
            context.Response.ContentType = "application/grpc";
            await context.Response.Body.WriteAsync(new byte[FrameHeaderBytes]);
            context.Response.AppendTrailer("grpc-status", "0");
        });
        await app.StartAsync();
        return app;
    }
}
