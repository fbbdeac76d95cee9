using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using NexaLoak.Orchestrator.Api.Access;

namespace NexaLoak.Orchestrator.Features.Subscriptions.Site;

/// <summary>
/// Passes requests for the admin URL to this voter's node. The site outlives the node, and clients try no other address after an error.
/// So while the node is down, the requests go to another voter's site.
/// </summary>
internal sealed class AdminProxy : IDisposable
{
    private const string ForwardedHeader = "Nexaloak-Forwarded";
    private const string Subscriptions = "/sub/";
    private const int HttpsPort = 443;
    private const int MaxBufferedBytes = 1 << 20;

    // Long enough for an upload from a phone, or the test of a cloud account.
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromMinutes(20);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);
    private static readonly HttpRequestOptionsKey<string> SocketPath = new("socket");

    private readonly AdminSite _admin;
    private readonly string _domain;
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

    public AdminProxy(AdminSite admin, SiteSettings site)
    {
        (_admin, _domain) = (admin, site.Domain);
        var handler = new SocketsHttpHandler { ConnectTimeout = ConnectTimeout };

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

        using HttpResponseMessage response = await SendAsync(context, settings, target);
        await ReverseProxy.CopyAsync(response, context, context.RequestAborted);
        return true;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _node.Dispose();
        _peers.Dispose();
    }

    private async Task<HttpResponseMessage> SendAsync(HttpContext context, AdminSiteSettings settings, string target)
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

        var untried = new Queue<string>(context.Request.Headers.ContainsKey(ForwardedHeader) ? [] : settings.Peers);
        for (string? peer = null; ; peer = untried.Dequeue())
        {
            context.Request.Body = isStreamed ? context.Request.Body : new MemoryStream(body.ToArray());
            HttpRequestMessage request = peer is null ? ToNode(context, settings, target) : ToPeer(context, settings, target, peer);
            request.Headers.ExpectContinue = isStreamed;
            context.Response.RegisterForDispose(request);
            try
            {
                return await (peer is null ? _node : _peers).SendAsync(request, timeout.Token);
            }
            catch (Exception error) when (untried.Count > 0 && CanRepeat(request, isStreamed, error))
            {
                // The error of the last voter is reported.
            }
        }
    }

    private static HttpRequestMessage ToNode(HttpContext context, AdminSiteSettings settings, string target)
    {
        HttpRequestMessage request = ReverseProxy.Request(context, "http://node", target);
        request.Options.Set(SocketPath, settings.Socket);
        request.Headers.Add(AdminSocket.VisitorHeader, context.Connection.RemoteIpAddress!.ToString());
        return request;
    }

    private static HttpRequestMessage ToPeer(HttpContext context, AdminSiteSettings settings, string target, string peer)
    {
        string origin = FormattableString.Invariant($"https://{peer}:{context.Request.Host.Port ?? HttpsPort}");
        HttpRequestMessage request = ReverseProxy.Request(context, origin, $"/{settings.SecretPath}{target}");
        request.Headers.Host = settings.Name;
        request.Headers.Add(ForwardedHeader, "1");
        return request;
    }

    // A request that may have arrived is repeated only if its method is idempotent, and its body was kept.
    private static bool CanRepeat(HttpRequestMessage request, bool isStreamed, Exception error) =>
        error
            is OperationCanceledException { InnerException: TimeoutException }
                or HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.SecureConnectionError }
        || (error is HttpRequestException && !isStreamed && request.Method.Method is "GET" or "PUT");
}
