namespace NexaLoak.Orchestrator.Api;

/// <summary>An answer that goes on for as long as somebody listens.</summary>
internal static class ServerSentEvents
{
    /// <summary>Whether a program asks for one.</summary>
    public static bool AreWanted(HttpRequest request) => request.Headers.Accept.ToString().Contains("text/event-stream", StringComparison.OrdinalIgnoreCase);

    /// <summary>Writes until the listener leaves or the node stops.</summary>
    public static async Task SendAsync(HttpContext context, Func<HttpResponse, CancellationToken, Task> write)
    {
        CancellationToken stopping = context.RequestServices.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        using var end = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, stopping);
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
}
