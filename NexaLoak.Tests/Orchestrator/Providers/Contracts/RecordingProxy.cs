using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;

namespace NexaLoak.Tests.Orchestrator.Providers.Contracts;

/// <summary>Forwards requests from a loopback port to an emulator, and records what crosses the wire.</summary>
internal sealed class RecordingProxy : IAsyncDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly ConcurrentQueue<Exchange> _exchanges = new();
    private readonly WebApplication _app;
    private readonly Uri _target;

    private RecordingProxy(Uri target)
    {
        _target = target;
        _app = StubServer.Build();
        _app.Run(ForwardAsync);
    }

    /// <summary>The URL that stands for the target.</summary>
    public Uri Address => new($"{_app.Urls.Single()}/");

    public IReadOnlyCollection<Exchange> Exchanges => _exchanges;

    public static async Task<RecordingProxy> StartAsync(Uri target)
    {
        var proxy = new RecordingProxy(target);
        await proxy._app.StartAsync();
        return proxy;
    }

    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        _http.Dispose();
    }

    private async Task ForwardAsync(HttpContext context)
    {
        string target = $"{context.Request.Path}{context.Request.QueryString}";
        using var reader = new StreamReader(context.Request.Body);
        string body = await reader.ReadToEndAsync();
        using var request = new HttpRequestMessage(new HttpMethod(context.Request.Method), new Uri(_target, $".{target}"));
        request.Content = body.Length == 0 ? null : new StringContent(body) { Headers = { ContentType = null } };
        foreach (var header in context.Request.Headers.Where(header => header.Key is not ("Host" or "Transfer-Encoding")))
        {
            _ =
                request.Headers.TryAddWithoutValidation(header.Key, $"{header.Value}")
                || request.Content?.Headers.TryAddWithoutValidation(header.Key, $"{header.Value}") is true;
        }

        using HttpResponseMessage response = await _http.SendAsync(request);
        string answer = await response.Content.ReadAsStringAsync();
        _exchanges.Enqueue(new Exchange(context.Request.Method, target, body, (int)response.StatusCode, answer));
        context.Response.StatusCode = (int)response.StatusCode;
        foreach (var header in response.Headers.Concat(response.Content.Headers).Where(header => header.Key != "Transfer-Encoding"))
        {
            context.Response.Headers[header.Key] = header.Value.ToArray();
        }

        if (answer.Length > 0)
        {
            await context.Response.WriteAsync(answer);
        }
    }
}
