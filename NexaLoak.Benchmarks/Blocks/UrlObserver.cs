using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using NexaLoak.Orchestrator.Demo.Emulators;
using NexaLoak.Orchestrator.Demo.Networks;

namespace NexaLoak.Benchmarks.Blocks;

/// <summary>A service abroad that opens a TCP connection from the users' network, and answers 1 or 0.</summary>
internal static class UrlObserver
{
    private const int Port = 8_081;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <summary>Its URL for the observer config.</summary>
    public static string Url { get; } = $"http://{NetworkWorld.Border}:{Port}/?host={{address}}&port={{port}}";

    /// <summary>Starts it. It calls <paramref name="answered"/> after each test.</summary>
    public static async Task<WebApplication> StartAsync(Machine users, Action answered, CancellationToken cancellationToken)
    {
        WebApplication app = EmbeddedHostLifetime.Build(kestrel => kestrel.Listen(NetworkWorld.Border, Port));
        app.Run(async context =>
        {
            IQueryCollection query = context.Request.Query;
            var target = new IPEndPoint(IPAddress.Parse(query["host"]!), int.Parse(query["port"]!, CultureInfo.InvariantCulture));
            using Socket? socket = await ConnectAsync(users, target, Timeout);
            await context.Response.WriteAsync(socket is null ? "0" : "1", context.RequestAborted);
            answered();
        });
        await app.StartAsync(cancellationToken);
        return app;
    }

    /// <summary>Connects from the users' network; <c>null</c> if that fails.</summary>
    public static async Task<Socket?> ConnectAsync(Machine users, IPEndPoint target, TimeSpan limit)
    {
        Socket socket = users.In(() => new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
        using var timeout = new CancellationTokenSource(limit);
        try
        {
            await socket.ConnectAsync(target, timeout.Token);
            return socket;
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException)
        {
            socket.Dispose();
            return null;
        }
    }
}
