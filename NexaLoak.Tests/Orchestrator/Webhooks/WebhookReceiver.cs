using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;

namespace NexaLoak.Tests.Orchestrator.Webhooks;

/// <summary>A shop bot's endpoint on loopback. It keeps the events that it has accepted.</summary>
internal sealed class WebhookReceiver : IAsyncDisposable
{
    public const string Secret = "shared-with-the-shop";

    private readonly WebApplication _app;

    private WebhookReceiver()
    {
        _app = StubServer.Build();
        _app.Run(async http =>
        {
            if (ClosesNextConnection)
            {
                ClosesNextConnection = false;
                http.Abort();
                return;
            }

            http.Response.StatusCode = http.Request.Headers["x-webhook-secret"] == Secret ? Status : 403;
            if (http.Response.StatusCode == 200)
            {
                JsonNode? body = await JsonNode.ParseAsync(http.Request.Body);
                Events.Enqueue((http.Request.Headers["X-Webhook-Id"].ToString(), body!.AsArray().Single()!));
            }
        });
    }

    public int Status { get; set; } = 200;

    public bool ClosesNextConnection { get; set; }

    public string Url => _app.Urls.Single();

    public ConcurrentQueue<(string Id, JsonNode Json)> Events { get; } = [];

    /// <summary>Each event once, as "USERNAME ACTION".</summary>
    public string[] Lines => [.. Events.DistinctBy(item => item.Id).Select(item => $"{item.Json["username"]} {item.Json["action"]}")];

    public static async Task<WebhookReceiver> StartAsync()
    {
        var receiver = new WebhookReceiver();
        await receiver._app.StartAsync();
        return receiver;
    }

    public ValueTask DisposeAsync() => _app.DisposeAsync();
}
