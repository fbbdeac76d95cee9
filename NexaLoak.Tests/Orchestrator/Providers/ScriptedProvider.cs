using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;

namespace NexaLoak.Tests.Orchestrator.Providers;

/// <summary>An HTTP server on loopback whose responses a test supplies, with a client for it.</summary>
internal sealed class ScriptedProvider : IAsyncDisposable
{
    private readonly WebApplication _app;

    private ScriptedProvider()
    {
        _app = StubServer.Build();
        _app.Run(RespondAsync);
    }

    public Uri Address => new($"{_app.Urls.Single()}/");

    public HttpClient Http { get; } = new(new SocketsHttpHandler { UseProxy = false });

    /// <summary>Makes a response from the path and the body of a request. <c>{api}</c> in it stands for <see cref="Address"/>.</summary>
    public Func<string, string, (int Status, string Body)> Respond { get; set; } = (_, _) => (500, "");

    public static async Task<ScriptedProvider> StartAsync()
    {
        var provider = new ScriptedProvider();
        await provider._app.StartAsync();
        return provider;
    }

    public ValueTask DisposeAsync()
    {
        Http.Dispose();
        return _app.DisposeAsync();
    }

    private async Task RespondAsync(HttpContext context)
    {
        // What ACME carries in headers. A HEAD request asks for nothing else.
        context.Response.Headers["Replay-Nonce"] = "nonce";
        context.Response.Headers.Location = $"{Address}created";
        if (HttpMethods.IsHead(context.Request.Method))
        {
            return;
        }

        using var request = new StreamReader(context.Request.Body);
        (context.Response.StatusCode, string body) = Respond(context.Request.Path.Value!, await request.ReadToEndAsync());
        if (body.Length > 0)
        {
            await context.Response.WriteAsync(body.Replace("{api}", Address.ToString(), StringComparison.Ordinal));
        }
    }
}
