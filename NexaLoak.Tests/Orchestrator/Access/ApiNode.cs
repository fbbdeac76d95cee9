using System.Net;
using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Access;

/// <summary>The real program as a fleet of one, and an HTTP client with an admin token.</summary>
internal sealed class ApiNode : IAsyncDisposable
{
    private readonly CloudflareEmulator _cloud;
    private readonly ProgramRun _run;
    private readonly HttpClient _http;

    private ApiNode(CloudflareEmulator cloud)
    {
        _cloud = cloud;
        Files = new FleetFiles(cloud);
        _run = Files.Serve();
        _http = new HttpClient { BaseAddress = new Uri(Files.Api, "api/v1/") };
    }

    public FleetFiles Files { get; }

    public static async Task<ApiNode> StartAsync()
    {
        var node = new ApiNode(await Alone.StartCloudAsync());
        try
        {
            await node.Files.WaitForLeaderAsync();
            ProgramResult token = await node.RunAsync("tokens", "add", "test", "--scope", "admin", "--per-second", "1000");
            Assert.That(token.Errors, Is.Empty);
            node._http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token.Output[0]);
            return node;
        }
        catch (Exception)
        {
            await node.DisposeAsync();
            throw;
        }
    }

    public Task<ProgramResult> RunAsync(params string[] command) => ProgramRun.RunAsync([.. command, "--config", Files.Config]);

    public async Task<(HttpStatusCode Status, string Body)> SendAsync(
        string method, string path, HttpContent? body = null, params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), path) { Content = body };
        Array.ForEach(headers, header => request.Headers.Add(header.Name, header.Value));
        using HttpResponseMessage response = await _http.SendAsync(request);
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    /// <summary>Sends a request that must succeed.</summary>
    public async Task<JsonNode> CallAsync(string method, string path, HttpContent? body = null, params (string, string)[] headers)
    {
        (HttpStatusCode status, string text) = await SendAsync(method, path, body, headers);
        Assert.That(status, Is.EqualTo(HttpStatusCode.OK), $"{method} {path}: {text}\n{string.Join('\n', _run.Output.TakeLast(3))}");
        return JsonNode.Parse(text)!;
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        _run.Dispose();
        Files.Dispose();
        await _cloud.DisposeAsync();
    }
}
