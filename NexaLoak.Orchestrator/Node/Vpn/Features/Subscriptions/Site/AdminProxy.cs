using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Subscriptions.Site;

/// <summary>
/// Passes requests for the admin URL to this voter's node. The site outlives the node, and clients try no other address after an error.
/// So while the node is down or has no leader, the requests go to another voter's site.
/// </summary>
internal sealed class AdminProxy : IDisposable
{
    private const string ForwardedHeader = "Nexaloak-Forwarded";
    private const string Subscriptions = "/sub/";
    private const string Readiness = "/readyz";
    private const int HttpsPort = 443;
    private const int MaxBufferedBytes = 1 << 20;

    // Long enough for an upload from a phone, or the test of a cloud account.
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromMinutes(20);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan PageLoadTime = TimeSpan.FromSeconds(10);
    private static readonly HttpRequestOptionsKey<string> SocketPath = new("socket");

    private readonly AdminSite _admin;
    private readonly string _domain;
    private readonly ReadyPeerSearch _search = new(TimeProvider.System);
    private readonly HttpMessageInvoker _peers;
    private readonly HttpMessageInvoker _node = ReverseProxy.Client(
        new SocketsHttpHandler
        {
            ConnectCallback = (connection, cancellation) =>
            {
                connection.InitialRequestMessage.Options.TryGetValue(SocketPath, out string? path);
                return LocalSocket.ConnectAsync(new UnixDomainSocketEndPoint(path!), cancellation);
            },
        }
    );

    private long _lastFileTimestamp;

    public AdminProxy(AdminSite admin, SiteSettings site)
    {
        (_admin, _domain) = (admin, site.Domain);
        var handler = new SocketsHttpHandler { ConnectTimeout = ConnectTimeout, ConnectCallback = OutgoingSocket.OpenAsync };

        // An operator's own certificate may have no public CA.
        handler.SslOptions.RemoteCertificateValidationCallback = (_, shown, _, errors) =>
            errors is SslPolicyErrors.None || (admin.Certificate is { } own && own.RawData.AsSpan().SequenceEqual(shown?.GetRawCertData()));
        _peers = ReverseProxy.Client(handler);
    }

    /// <summary>Answers a request if it has the admin name and the secret path.</summary>
    /// <exception cref="HttpRequestException">No voter has answered.</exception>
    public async Task<bool> TryAnswerAsync(HttpContext context)
    {
        // Behind an engine that has ended TLS, only the request names the host.
        string name = context.Features.Get<ITlsHandshakeFeature>()?.HostName ?? context.Request.Host.Host;

        // The raw target keeps a user named "a/b" apart from one named "a%2Fb".
        if (
            _admin.Find(name)?.Settings is not { } settings
            || context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget.Split('/', 3) is not ["", var first, .. var rest]
            || !CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(first), Encoding.UTF8.GetBytes(settings.SecretPath))
        )
        {
            return false;
        }

        // The dashboard's URLs are relative, so its own must end with a slash.
        if (rest is not [var path])
        {
            context.Response.Redirect($"/{first}/");
            return true;
        }

        string target = $"/{path.TrimStart('/')}";
        if (target.StartsWith(Subscriptions, StringComparison.Ordinal))
        {
            // Some bots build subscription URLs from theirs. The decoy must not learn the secret path.
            (context.Request.Path, context.Request.Host) = (PathString.FromUriComponent(target.Split('?')[0]), new HostString(_domain));
            return false;
        }

        await ForwardAsync(context, settings, target);
        return true;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _node.Dispose();
        _peers.Dispose();
    }

    private async Task ForwardAsync(HttpContext context, AdminSiteSettings settings, string target)
    {
        string[] peers = context.Request.Headers.ContainsKey(ForwardedHeader) ? [] : [.. settings.Peers];

        // After a rollback the node may be older than this site, and answer 404.
        bool needsPeer = peers.Length > 0 && await ProbeAsync(context, settings, peer: null) is null or HttpStatusCode.ServiceUnavailable;
        string? ready = needsPeer
            ? await _search.FindAsync(peers, async peer => await ProbeAsync(context, settings, peer) == HttpStatusCode.OK)
            : null;
        string?[] voters = [ready, null, .. peers];
        using HttpResponseMessage response = await SendAsync(context, settings, target, new Queue<string?>(voters.Distinct()));

        // The majority removes a cut-off voter from DNS, but a browser looks the name up only for a new connection.
        // A close can also fail another tab's requests, so it waits while the page's files, which have an ETag, are being loaded.
        if (response.Headers.ETag is not null)
        {
            Volatile.Write(ref _lastFileTimestamp, TimeProvider.System.GetTimestamp());
        }
        else if (needsPeer && ready is null && TimeProvider.System.GetElapsedTime(Volatile.Read(ref _lastFileTimestamp)) > PageLoadTime)
        {
            context.Features.Get<IConnectionLifetimeNotificationFeature>()?.RequestClose();
        }

        await ReverseProxy.CopyAsync(response, context, context.RequestAborted);
    }

    // Null if the voter does not answer.
    private async Task<HttpStatusCode?> ProbeAsync(HttpContext context, AdminSiteSettings settings, string? peer)
    {
        using var timeout = new CancellationTokenSource(ConnectTimeout);
        using var request = new HttpRequestMessage(HttpMethod.Get, BaseUrl(context, settings, peer) + Readiness);
        try
        {
            using HttpResponseMessage response = await SendToAsync(peer, request, context, settings, timeout.Token);
            return response.StatusCode;
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
        {
            return null;
        }
    }

    // Null stands for this voter's own node.
    private async Task<HttpResponseMessage> SendAsync(
        HttpContext context,
        AdminSiteSettings settings,
        string target,
        Queue<string?> untried
    )
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
        timeout.CancelAfter(ResponseTimeout);
        using var body = new MemoryStream();

        // An upload is streamed, and the node limits its size once it has checked the token.
        bool isStreamed = context.Request.ContentLength > MaxBufferedBytes;
        if (isStreamed)
        {
            context.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = null;
        }
        else
        {
            await context.Request.Body.CopyToAsync(body, timeout.Token);
        }

        while (true)
        {
            string? peer = untried.Dequeue();
            context.Request.Body = isStreamed ? context.Request.Body : new MemoryStream(body.ToArray());
            HttpRequestMessage request = ReverseProxy.Request(context, BaseUrl(context, settings, peer), target);
            request.Headers.ExpectContinue = isStreamed;
            context.Response.RegisterForDispose(request);
            try
            {
                return await SendToAsync(peer, request, context, settings, timeout.Token);
            }
            catch (Exception error) when (untried.Count > 0 && CanRepeat(request, isStreamed, error))
            {
                // The error of the last voter is reported.
            }
        }
    }

    private static string BaseUrl(HttpContext context, AdminSiteSettings settings, string? peer) =>
        peer is null
            ? "http://node"
            : FormattableString.Invariant($"https://{peer}:{context.Request.Host.Port ?? HttpsPort}/{settings.SecretPath}");

    private Task<HttpResponseMessage> SendToAsync(
        string? peer,
        HttpRequestMessage request,
        HttpContext context,
        AdminSiteSettings settings,
        CancellationToken cancellationToken
    )
    {
        if (peer is null)
        {
            request.Options.Set(SocketPath, settings.Socket);
            request.Headers.Add(AdminSocket.VisitorHeader, context.Connection.RemoteIpAddress!.ToString());
            return _node.SendAsync(request, cancellationToken);
        }

        request.Headers.Host = settings.Name;
        request.Headers.Add(ForwardedHeader, "1");
        return _peers.SendAsync(request, cancellationToken);
    }

    // A request that may have arrived is repeated only if its method is idempotent, and its body was kept.
    private static bool CanRepeat(HttpRequestMessage request, bool isStreamed, Exception error) =>
        error
            is OperationCanceledException { InnerException: TimeoutException }
                or HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.SecureConnectionError }
        || (error is HttpRequestException && !isStreamed && request.Method.Method is "GET" or "PUT");
}
