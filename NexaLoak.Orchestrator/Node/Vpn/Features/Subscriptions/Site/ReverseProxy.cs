using System.Net.Http.Headers;
using System.Text;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;

namespace NexaLoak.Orchestrator.Features.Subscriptions.Site;

/// <summary>Copies requests to another HTTP server, and its responses back.</summary>
internal static class ReverseProxy
{
    private static readonly HashSet<string> NotCopied = new(StringComparer.OrdinalIgnoreCase)
    {
        "Connection",
        "Expect",
        "Forwarded",
        "Host",
        "Keep-Alive",
        "Proxy-Connection",
        "TE",
        "Trailer",
        "Transfer-Encoding",
        "Upgrade",
        "X-Forwarded-For",
        "X-Forwarded-Host",
        "X-Forwarded-Proto",
        "X-Real-IP",
    };

    /// <summary>A client that passes redirects, cookies and compressed bodies on unchanged. It owns the handler.</summary>
    public static HttpMessageInvoker Client(SocketsHttpHandler handler)
    {
        (handler.UseProxy, handler.UseCookies, handler.AllowAutoRedirect) = (false, false, false);
        handler.ActivityHeadersPropagator = null;
        handler.RequestHeaderEncodingSelector = (_, _) => Encoding.UTF8;
        return new HttpMessageInvoker(handler);
    }

    /// <summary>The visitor's request for the server at an origin, such as <c>http://127.0.0.1:8080</c>.</summary>
    public static HttpRequestMessage Request(HttpContext context, string origin, string? target = null)
    {
        var request = new HttpRequestMessage(HttpMethod.Parse(context.Request.Method), origin + (target ?? TargetOf(context)));
        if (context.Features.Get<IHttpRequestBodyDetectionFeature>() is { CanHaveBody: true })
        {
            request.Content = new StreamContent(context.Request.Body);
        }

        foreach ((string name, StringValues values) in context.Request.Headers.Where(header => !NotCopied.Contains(header.Key)))
        {
            if (!request.Headers.TryAddWithoutValidation(name, values.AsEnumerable()))
            {
                request.Content?.Headers.TryAddWithoutValidation(name, values.AsEnumerable());
            }
        }

        return request;
    }

    /// <summary>The path and query of a request. It begins with a slash, so it cannot change the host of a URL.</summary>
    public static string TargetOf(HttpContext context) =>
        (context.Request.Path.HasValue ? context.Request.Path.ToUriComponent() : "/") + context.Request.QueryString.ToUriComponent();

    /// <summary>Sends a response to the visitor, each part as soon as it arrives.</summary>
    public static async Task CopyAsync(HttpResponseMessage response, HttpContext context, CancellationToken cancellationToken)
    {
        context.Response.StatusCode = (int)response.StatusCode;
        foreach ((string name, HeaderStringValues values) in response.Headers.NonValidated.Concat(response.Content.Headers.NonValidated))
        {
            if (!NotCopied.Contains(name))
            {
                context.Response.Headers[name] = values.ToArray();
            }
        }

        await response.Content.CopyToAsync(context.Response.Body, cancellationToken);
    }
}
