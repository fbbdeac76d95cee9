using System.Net;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.WebUtilities;

namespace NexaLoak.Orchestrator.Features.Subscriptions.Site;

/// <summary>The built-in decoy: a small static site. Its text and style vary by fleet, so that no one hash finds all fleets.</summary>
internal sealed class DecoyPages
{
    private const string HtmlType = "text/html; charset=utf-8";

    private static readonly string[] Fonts = ["system-ui,sans-serif", "Georgia,serif", "Helvetica,Arial,sans-serif", "Verdana,sans-serif"];

    private static readonly (string Heading, string Text)[] Messages =
    [
        ("Coming soon", "We are working on our new website. Please check back later."),
        ("We'll be back", "This site is being redesigned. Thank you for your patience."),
        ("Static content server", "This host serves images and downloads for our other sites. There is nothing to browse here."),
        ("Client area", "Please use the direct link from your invitation to open your files."),
        ("Project archive", "This project is no longer maintained. Existing download links remain available."),
        ("Preview server", "Previews are available at the address that you received from your project manager."),
    ];

    private readonly byte[] _home;
    private readonly string _etag;

    /// <param name="domain">The service's domain.</param>
    /// <param name="secret">A value that all servers of the fleet share and that strangers do not know.</param>
    /// <param name="html">The operator's home page; empty for a generated one.</param>
    public DecoyPages(string domain, string secret, string html)
    {
        _home = Encoding.UTF8.GetBytes(html.Length > 0 ? html : Generate(domain, SHA256.HashData(Encoding.UTF8.GetBytes(domain + secret))));
        _etag = $"\"{Convert.ToHexStringLower(SHA256.HashData(_home))[..16]}\"";
    }

    /// <summary>Sends a plain error page.</summary>
    public static Task WriteErrorAsync(HttpContext context, int status)
    {
        string title = $"{status} {ReasonPhrases.GetReasonPhrase(status)}";
        context.Response.StatusCode = status;
        return WriteAsync(
            context,
            Encoding.UTF8.GetBytes($"<html>\n<head><title>{title}</title></head>\n<body><h1>{title}</h1></body>\n</html>\n")
        );
    }

    /// <summary>Answers a request.</summary>
    public Task AnswerAsync(HttpContext context)
    {
        if (context.Request.Path.Value is not ("/" or "/index.html"))
        {
            return WriteErrorAsync(context, StatusCodes.Status404NotFound);
        }

        if (context.Request.Method is not ("GET" or "HEAD"))
        {
            context.Response.Headers.Allow = "GET, HEAD";
            return WriteErrorAsync(context, StatusCodes.Status405MethodNotAllowed);
        }

        context.Response.Headers.ETag = _etag;
        if (context.Request.Headers.IfNoneMatch == _etag)
        {
            context.Response.StatusCode = StatusCodes.Status304NotModified;
            return Task.CompletedTask;
        }

        return WriteAsync(context, _home);
    }

    private static Task WriteAsync(HttpContext context, byte[] body)
    {
        (context.Response.ContentType, context.Response.ContentLength) = (HtmlType, body.Length);
        return context.Response.Body.WriteAsync(body).AsTask();
    }

    private static string Generate(string domain, byte[] seed)
    {
        (string heading, string text) = Messages[seed[0] % Messages.Length];
        string name = WebUtility.HtmlEncode(domain);
        return $$"""
            <!DOCTYPE html>
            <html lang="en">
            <head>
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <title>{{name}}</title>
            <style>
            body{font-family:{{Fonts[seed[1] % Fonts.Length]}};max-width:{{480 + seed[2]}}px;
            margin:{{8 + (seed[3] % 16)}}vh auto;padding:1em}
            h1{color:hsl({{seed[4] * 360 / 256}},{{30 + (seed[5] % 40)}}%,30%)}
            footer{margin-top:{{2 + (seed[6] % 4)}}em;color:#777}
            </style>
            </head>
            <body>
            <h1>{{heading}}</h1>
            <p>{{text}}</p>
            <footer>&copy; {{name}}</footer>
            </body>
            </html>

            """;
    }
}
