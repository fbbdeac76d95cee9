using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Api;

/// <summary>An answer that goes on for as long as somebody listens.</summary>
internal static class ServerSentEvents
{
    private static readonly TimeSpan TokenCheckInterval = TimeSpan.FromSeconds(1);

    /// <summary>Whether a program asks for one.</summary>
    public static bool AreWanted(HttpRequest request) => request.Headers.Accept.ToString().Contains("text/event-stream", StringComparison.OrdinalIgnoreCase);

    /// <summary>Writes until the listener leaves, its token ends, or the node stops.</summary>
    public static async Task SendAsync(HttpContext context, Func<HttpResponse, CancellationToken, Task> write)
    {
        CancellationToken stopping = context.RequestServices.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        using var end = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, stopping);
        await using ITimer? watch = WatchToken(context, end);
        context.Response.ContentType = "text/event-stream";
        context.Response.Headers.CacheControl = "no-store";

        // A proxy that collects what it passes on would hold the events back.
        context.Response.Headers["X-Accel-Buffering"] = "no";
        try
        {
            await write(context.Response, end.Token);
        }
        catch (OperationCanceledException) when (end.IsCancellationRequested)
        {
            // Nobody reads any more, or nobody will write.
        }
    }

    private static ITimer? WatchToken(HttpContext context, CancellationTokenSource end)
    {
        if (context.Features.Get<Principal>() is not { Token: { } token } caller)
        {
            return null;
        }

        FleetState state = context.RequestServices.GetRequiredService<FleetState>();
        TimeProvider time = context.RequestServices.GetRequiredService<TimeProvider>();
        return time.CreateTimer(Check, null, TokenCheckInterval, TokenCheckInterval);

        void Check(object? _)
        {
            if (state.View.Fleet.Access.Tokens.GetValueOrDefault(caller.Name)?.Hash != token.Hash
                || token.IsExpired(time.GetUtcNow().ToUnixTimeMilliseconds()))
            {
                end.Cancel();
            }
        }
    }
}
