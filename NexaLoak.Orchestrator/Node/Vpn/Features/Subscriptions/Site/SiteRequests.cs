using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections.Features;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Subscriptions.Site;

/// <summary>Routes the site's requests: the admin URL, the probe page and subscriptions to the node, and all others to the decoy.</summary>
internal sealed partial class SiteRequests(SiteSettings settings, AdminProxy admin, TimeProvider time, ILogger<SiteRequests> logger)
    : IDisposable
{
    private const string Node = "http://node";
    private const int MaxLookups = 1_024;
    private const int MaxDecoyConnections = 256;

    private static readonly string[] LookupHeaders =
    [
        "Host",
        "User-Agent",
        "Accept",
        "Accept-Encoding",
        "Accept-Language",
        .. ClientDevice.Headers,
    ];
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan LookupTimeout = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    private readonly DecoyPages _pages = new(settings.Domain, settings.Page, settings.Options.Html);
    private readonly HttpMessageInvoker _gate = ReverseProxy.Client(
        new SocketsHttpHandler
        {
            ConnectCallback = (_, cancellation) =>
                LocalSocket.ConnectAsync(new UnixDomainSocketEndPoint(settings.GateSocket), cancellation, VisitorLine.FromSite),
            MaxConnectionsPerServer = MaxLookups,

            // The node closes a connection after 15 idle seconds.
            PooledConnectionIdleTimeout = TimeSpan.FromSeconds(5),
        }
    );
    private readonly HttpMessageInvoker _page = ReverseProxy.Client(LocalSocket.HandlerFor(settings.PageSocket));
    private readonly HttpMessageInvoker _decoy = ReverseProxy.Client(
        new SocketsHttpHandler
        {
            MaxConnectionsPerServer = MaxDecoyConnections,
            PooledConnectionLifetime = TimeSpan.FromMinutes(5),
            ConnectCallback = OutgoingSocket.OpenAsync,
        }
    );

    private long _loggedAt;

    /// <summary>Answers one request.</summary>
    public async Task AnswerAsync(HttpContext context)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
        string upstream = "The node";
        try
        {
            if (await admin.TryAnswerAsync(context))
            {
                return;
            }

            if (settings.Page.Length > 0 && context.Request.Path.Value == $"/{settings.Page}")
            {
                timeout.CancelAfter(RequestTimeout);
                await ForwardAsync(_page, ReverseProxy.Request(context, Node), context, timeout.Token);
                return;
            }

            // After a failed lookup the path may be a token, which the operator's decoy must not get.
            timeout.CancelAfter(LookupTimeout);
            if (await TryAnswerSubscriptionAsync(context, timeout.Token))
            {
                return;
            }

            upstream = "The decoy";
            timeout.CancelAfter(RequestTimeout);
            await (
                settings.Options.Decoy.Length == 0
                    ? _pages.AnswerAsync(context)
                    : ForwardAsync(_decoy, DecoyRequest(context), context, timeout.Token)
            );
        }
        catch (Exception error) when (error is HttpRequestException or IOException or OperationCanceledException)
        {
            await FailAsync(context, upstream, error);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _gate.Dispose();
        _page.Dispose();
        _decoy.Dispose();
    }

    private static async Task ForwardAsync(
        HttpMessageInvoker server,
        HttpRequestMessage request,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        using (request)
        {
            using HttpResponseMessage response = await server.SendAsync(request, cancellationToken);
            await ReverseProxy.CopyAsync(response, context, cancellationToken);
        }
    }

    private async Task<bool> TryAnswerSubscriptionAsync(HttpContext context, CancellationToken cancellationToken)
    {
        string target = ReverseProxy.TargetOf(context);
        if (context.Request.Method is not ("GET" or "HEAD") || SubscriptionPath.Read(target).Count == 0)
        {
            return false;
        }

        using var request = new HttpRequestMessage(HttpMethod.Parse(context.Request.Method), Node + target);
        foreach (string name in LookupHeaders.Where(context.Request.Headers.ContainsKey))
        {
            // One oversized header must not make the request too long for the node.
            string value = FleetRules.ToText(context.Request.Headers[name].ToString(), SubscriptionRequest.MaxHeaderLength);
            request.Headers.TryAddWithoutValidation(name, value);
        }

        request.Headers.TryAddWithoutValidation("X-Forwarded-For", context.Connection.RemoteIpAddress!.ToString());
        using HttpResponseMessage response = await _gate.SendAsync(request, cancellationToken);

        // The response is buffered, so that a slow visitor does not occupy the node.
        await response.Content.LoadIntoBufferAsync(cancellationToken);
        if (response.StatusCode is HttpStatusCode.NotFound)
        {
            return false;
        }

        // A freeze counts the bytes of the whole connection, so a second subscription needs a new one.
        if (response.Content.Headers.ContentEncoding.Count > 0)
        {
            context.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
        }

        await ReverseProxy.CopyAsync(response, context, cancellationToken);
        return true;
    }

    // Only a web server on this machine learns who the visitor is.
    private HttpRequestMessage DecoyRequest(HttpContext context)
    {
        HttpRequestMessage request = ReverseProxy.Request(context, settings.Options.Decoy);
        if (request.RequestUri is { IsLoopback: true, Scheme: "http" })
        {
            request.Headers.TryAddWithoutValidation("Host", context.Request.Headers.Host.ToString());
            request.Headers.Add("X-Forwarded-For", context.Connection.RemoteIpAddress!.ToString());
            request.Headers.Add("X-Forwarded-Proto", "https");
        }

        return request;
    }

    private async Task FailAsync(HttpContext context, string upstream, Exception error)
    {
        if (context.RequestAborted.IsCancellationRequested)
        {
            return;
        }

        var refusal = error.GetBaseException() as BadHttpRequestException;
        if (refusal is null)
        {
            LogAtIntervals(upstream, error);
        }

        if (context.Response.HasStarted)
        {
            context.Abort();
            return;
        }

        context.Response.Clear();
        await DecoyPages.WriteErrorAsync(context, refusal?.StatusCode ?? StatusCodes.Status503ServiceUnavailable);
    }

    // Visitors must not be able to fill the journal.
    private void LogAtIntervals(string upstream, Exception error)
    {
        long last = Volatile.Read(ref _loggedAt);
        if (
            (last == 0 || time.GetElapsedTime(last) > LogInterval)
            && Interlocked.CompareExchange(ref _loggedAt, time.GetTimestamp(), last) == last
        )
        {
            LogUpstreamFailed(upstream, error.Message);
        }
    }

    [LoggerMessage(LogLevel.Warning, "{Upstream} did not answer a request to the site: {Reason}")]
    private partial void LogUpstreamFailed(string upstream, string reason);
}
