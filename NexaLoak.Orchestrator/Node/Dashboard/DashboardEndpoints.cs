using System.IO.Compression;
using System.Reflection;
using System.Security.Cryptography;
using Microsoft.Net.Http.Headers;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Dashboard;

/// <summary>Serves the dashboard's files, which <c>Dashboard.targets</c> embeds compressed. They load nothing from elsewhere.</summary>
internal static class DashboardEndpoints
{
    // Text can't become a script or a style, and no other page can frame this one.
    private const string Policy = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:; "
        + "require-trusted-types-for 'script'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    // Scripts and styles run under the page's policy. Their own only counts if one is opened directly.
    private const string PartPolicy = "default-src 'none'; frame-ancestors 'none'";

    private const string Prefix = "Dashboard/";
    private const string Page = Prefix + "page.html";

    private static readonly Assembly Assembly = typeof(DashboardEndpoints).Assembly;

    /// <summary>Adds the page and its parts.</summary>
    public static void MapDashboard(this IEndpointRouteBuilder routes)
    {
        RouteGroupBuilder group = routes.MapGroup("").RequireKnownHost();
        foreach (string resource in Assembly.GetManifestResourceNames().Where(name => name.StartsWith(Prefix, StringComparison.Ordinal)))
        {
            foreach (string path in resource == Page ? ["/", "/dashboard"] : (string[])[$"/dashboard/{resource[Prefix.Length..]}"])
            {
                group.MapGet(path, context => Respond(context, resource).ExecuteAsync(context));
            }
        }

        routes.MapGet("/dashboard/events", DashboardStream.ServeAsync)
            .WithMetadata(new Admission(Scopes.Read, Scopes.Read) { IsOpen = true });
    }

    private static IResult Respond(HttpContext context, string resource)
    {
        bool acceptsGzip = context.Request.GetTypedHeaders().AcceptEncoding.Any(coding => coding.Value == "gzip" && coding.Quality != 0);
        byte[] content = Read(resource, isCompressed: acceptsGzip);
        IHeaderDictionary headers = context.Response.Headers;
        headers.ContentSecurityPolicy = resource == Page ? Policy : PartPolicy;
        headers.XContentTypeOptions = "nosniff";
        headers["Referrer-Policy"] = "no-referrer";
        headers.CacheControl = "no-cache";
        headers.Vary = HeaderNames.AcceptEncoding;
        if (acceptsGzip)
        {
            headers.ContentEncoding = "gzip";
        }

        var tag = new EntityTagHeaderValue($"\"{Convert.ToHexStringLower(SHA256.HashData(content), 0, 8)}\"");
        return Results.Bytes(content, $"{MediaType(resource)}; charset=utf-8", entityTag: tag);
    }

    private static string MediaType(string resource) =>
        Path.GetExtension(resource) switch
        {
            ".html" => "text/html",
            ".css" => "text/css",
            ".json" => "application/json",
            _ => "text/javascript",
        };

    private static byte[] Read(string resource, bool isCompressed)
    {
        using Stream stored = Assembly.GetManifestResourceStream(resource)!;
        using Stream source = isCompressed ? stored : new GZipStream(stored, CompressionMode.Decompress);
        using var content = new MemoryStream();
        source.CopyTo(content);
        return content.ToArray();
    }
}
