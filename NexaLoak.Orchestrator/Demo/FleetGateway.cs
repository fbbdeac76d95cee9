using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Http.Features;
using NexaLoak.Orchestrator.Demo.Emulators;
using NexaLoak.Orchestrator.Demo.Processes;

namespace NexaLoak.Orchestrator.Demo;

/// <summary>
/// One address for the fleet's API, whichever nodes are alive: passes a request on to the leader, or to any node that answers while none leads.
/// </summary>
internal sealed class FleetGateway : IAsyncDisposable
{
    private static readonly string[] ForwardedHeaders =
        ["Authorization", "Accept", "Prefer", "Idempotency-Key", "X-Dry-Run", "Nexaloak-Dry-Run"];
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    // What changes something is answered once the fleet has agreed on it.
    private static readonly TimeSpan CommandPatience = TimeSpan.FromSeconds(30);

    private readonly DemoFleet _fleet;
    private readonly WebApplication _app;
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false, ConnectTimeout = Patience }) { Timeout = Timeout.InfiniteTimeSpan };

    private FleetGateway(DemoFleet fleet)
    {
        _fleet = fleet;
        _app = EmbeddedHostLifetime.Build(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        _app.Run(HandleAsync);
    }

    /// <summary>Where the gateway listens.</summary>
    public Uri Address { get; private set; } = null!;

    /// <summary>Starts a gateway on a free port of 127.0.0.1.</summary>
    public static async Task<FleetGateway> StartAsync(DemoFleet fleet, CancellationToken cancellationToken)
    {
        var gateway = new FleetGateway(fleet);
        await gateway._app.StartAsync(cancellationToken);
        gateway.Address = new Uri(gateway._app.Urls.Single());
        return gateway;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        _http.Dispose();
    }

    private async Task HandleAsync(HttpContext context)
    {
        using var body = new MemoryStream();
        await context.Request.Body.CopyToAsync(body, context.RequestAborted);

        // The decoded path cannot tell the name "a/b" from "a%2Fb".
        string target = context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget.TrimStart('/');
        foreach (DemoServer server in ByRank())
        {
            if (await TryPassOnAsync(context, new Uri($"{server.Api.GetLeftPart(UriPartial.Authority)}/{target}"), body.ToArray()))
            {
                return;
            }
        }

        context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        await context.Response.WriteAsync("no node answers", context.RequestAborted);
    }

    private IEnumerable<DemoServer> ByRank()
    {
        DemoServer? leader = _fleet.Leader;
        return _fleet.Alive.OrderBy(server => server == leader ? 0 : 1);
    }

    // Events are passed on as they come. A node that dies in the middle ends its answer: the browser asks again, and gets another node.
    private static async Task CopyAsync(HttpResponseMessage answer, HttpContext context)
    {
        if (answer.Content.Headers.ContentType?.MediaType != "text/event-stream")
        {
            using var patience = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
            patience.CancelAfter(Patience);
            byte[] body = await answer.Content.ReadAsByteArrayAsync(patience.Token);
            await context.Response.Body.WriteAsync(body, context.RequestAborted);
            return;
        }

        try
        {
            await context.Response.StartAsync(context.RequestAborted);
            await answer.Content.CopyToAsync(context.Response.Body, context.RequestAborted);
        }
        catch (Exception error) when (error is IOException or HttpRequestException or OperationCanceledException)
        {
            context.Abort();
        }
    }

    private async Task<bool> TryPassOnAsync(HttpContext context, Uri address, byte[] body)
    {
        try
        {
            using var request = new HttpRequestMessage(new HttpMethod(context.Request.Method), address) { Content = body.Length > 0 ? new ByteArrayContent(body) : null };
            foreach (string name in ForwardedHeaders.Where(context.Request.Headers.ContainsKey))
            {
                request.Headers.TryAddWithoutValidation(name, context.Request.Headers[name].AsEnumerable());
            }

            using var patience = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
            patience.CancelAfter(HttpMethods.IsGet(context.Request.Method) ? Patience : CommandPatience);
            using HttpResponseMessage answer = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, patience.Token);
            context.Response.StatusCode = (int)answer.StatusCode;
            context.Response.ContentType = answer.Content.Headers.ContentType?.ToString();
            foreach ((string name, IEnumerable<string> values) in answer.Headers.Where(
                header => header.Key is "Content-Security-Policy" or "Cache-Control" or "Nexaloak-Warning"))
            {
                context.Response.Headers[name] = values.ToArray();
            }

            await CopyAsync(answer, context);
            return true;
        }
        catch (Exception error) when (error is HttpRequestException or SocketException
            || (error is OperationCanceledException && !context.RequestAborted.IsCancellationRequested))
        {
            // Dead, or suspended: the next node may answer.
            return false;
        }
    }
}
