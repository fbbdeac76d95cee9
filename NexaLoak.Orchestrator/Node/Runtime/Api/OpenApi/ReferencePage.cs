using System.IO.Compression;
using System.Reflection;
using Scalar.AspNetCore;

namespace NexaLoak.Orchestrator.Api.OpenApi;

/// <summary>
/// The page that shows an OpenAPI document. It uses only the script of Scalar's package, because the package's endpoints and
/// options would add over 1 MB to the native binary.
/// </summary>
internal static class ReferencePage
{
    // The policy blocks the fonts and other resources that the script would load from elsewhere.
    private const string Policy =
        "default-src 'none'; script-src 'self' 'unsafe-inline'; style-src 'unsafe-inline'; connect-src 'self'; "
        + "img-src 'self' data:; font-src data:; base-uri 'none'; frame-ancestors 'none'";

    private const string Html = """
        <!doctype html>
        <html lang="en">
        <title>NexaLoak</title>
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <link rel="icon" href="data:,">
        <div id="app"></div>
        <script src="scalar.js"></script>
        <script>
        Scalar.createApiReference("#app", { url: new URL("../openapi.json", location).href, withDefaultFonts: false });
        </script>
        </html>
        """;

    /// <summary>The page. Its links are relative, so that it also works behind a proxy that adds a path.</summary>
    public static IResult Page(HttpContext context)
    {
        context.Response.Headers.ContentSecurityPolicy = Policy;
        return context.Request.Path.Value!.EndsWith("/docs", StringComparison.OrdinalIgnoreCase)
            ? Results.Redirect("docs/")
            : Results.Text(Html, "text/html; charset=utf-8");
    }

    /// <summary>The script, which the package stores compressed.</summary>
    public static IResult Script(HttpContext context)
    {
        const string Type = "text/javascript; charset=utf-8";
        Assembly package = typeof(ScalarTheme).Assembly;
        Stream script = package.GetManifestResourceStream("ScalarStaticAssets.scalar.js")!;
        context.Response.Headers.Vary = "Accept-Encoding";
        if (!context.Request.GetTypedHeaders().AcceptEncoding.Any(coding => coding.Value == "gzip" && coding.Quality is not 0))
        {
            return Results.Stream(new GZipStream(script, CompressionMode.Decompress), Type);
        }

        context.Response.Headers.ContentEncoding = "gzip";
        return Results.Stream(script, Type, entityTag: new($"\"{package.GetName().Version}\""));
    }
}
