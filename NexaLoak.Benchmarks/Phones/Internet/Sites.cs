using System.Buffers.Text;
using System.Globalization;
using Microsoft.AspNetCore.Http;

namespace NexaLoak.Benchmarks.Phones.Internet;

/// <summary>What every mock site serves. The pages write their results into their titles.</summary>
internal sealed class Sites(Resolver resolver)
{
    private const int ImagesPerHost = 10;
    private const int ImageBytes = 25_000;

    private static readonly byte[] Zeros = new byte[64 << 10];

    // A valid image, because a browser may abandon any other.
    private static readonly string Image = "<svg xmlns='http://www.w3.org/2000/svg' width='1' height='1'/>".PadRight(ImageBytes);

    private static readonly string Article =
        "<body onload=\"document.title = [...document.images].every(image => image.naturalWidth)"
        + " ? performance.now() - performance.getEntriesByType('navigation')[0].domainLookupStart : 'an image is missing'\">"
        + string.Concat(
            from host in Names.ImageHosts
            from number in Enumerable.Range(0, ImagesPerHost)
            select $"<img src='https://{host}/image/{number}'>"
        );

    public Task AnswerAsync(HttpContext context) =>
        context.Request.Path.Value!.Split('/')[1..] switch
        {
            [""] => WriteAsync(context, "text/plain", $"{context.Connection.RemoteIpAddress}"),
            ["start"] => RedirectLaterAsync(context),
            ["article"] => WriteAsync(context, "text/html", Article),
            ["image", _] => WriteAsync(context, "image/svg+xml", Image),
            ["embed", .. var hosts] => WriteAsync(context, "text/html", string.Concat(hosts.Select(ScriptFrom))),
            ["script"] => WriteAsync(context, "text/javascript", $"document.title += ' {context.Request.Host}'"),
            ["bytes", var count] => SendAsync(context, long.Parse(count, CultureInfo.InvariantCulture)),
            ["upload"] => context.Request.Body.CopyToAsync(Stream.Null, context.RequestAborted),
            ["dns-query"] => ResolveAsync(context),
            ["generate_204"] => Results.NoContent().ExecuteAsync(context),
            _ => Results.NotFound().ExecuteAsync(context),
        };

    private static string ScriptFrom(string host) => $"<script src='https://{host}/script'></script>";

    private static Task WriteAsync(HttpContext context, string type, string text) => Results.Text(text, type).ExecuteAsync(context);

    // A new browser finishes its own start meanwhile, which the article's time then excludes.
    private static async Task RedirectLaterAsync(HttpContext context)
    {
        await Task.Delay(TimeSpan.FromSeconds(1), context.RequestAborted);
        context.Response.Redirect($"https://{Names.Ipv4Site}/article");
    }

    private static async Task SendAsync(HttpContext context, long count)
    {
        for (; count > 0; count -= Zeros.Length)
        {
            await context.Response.Body.WriteAsync(Zeros.AsMemory(0, (int)Math.Min(count, Zeros.Length)), context.RequestAborted);
        }

        if (context.Request.Query.ContainsKey("hold"))
        {
            await Task.Delay(Timeout.Infinite, context.RequestAborted);
        }
    }

    // RFC 8484.
    private async Task ResolveAsync(HttpContext context)
    {
        using var body = new MemoryStream();
        await context.Request.Body.CopyToAsync(body, context.RequestAborted);
        byte[] query = body.Length > 0 ? body.ToArray() : Base64Url.DecodeFromChars(context.Request.Query["dns"].ToString());
        await Results.Bytes(resolver.Answer(query), "application/dns-message").ExecuteAsync(context);
    }
}
