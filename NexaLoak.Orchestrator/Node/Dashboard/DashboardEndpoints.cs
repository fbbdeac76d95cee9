using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Fleet.Access;

namespace NexaLoak.Orchestrator.Dashboard;

/// <summary>The page that shows the fleet in a browser. It is part of the program, and loads nothing from elsewhere.</summary>
internal static class DashboardEndpoints
{
    // Text can't become a script or a style, and no other page can frame this one.
    private const string Policy = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:; "
        + "require-trusted-types-for 'script'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private static readonly string[] Scripts =
        ["tools", "panels", "api", "dialogs", "session", "actions", "users", "account", "editor", "bulk", "page"];

    /// <summary>Adds the page and its parts.</summary>
    public static void MapDashboard(this IEndpointRouteBuilder routes)
    {
        RouteGroupBuilder group = routes.MapGroup("").RequireKnownHost();
        Map(group, "/", "page.html", "text/html; charset=utf-8");
        Map(group, "/dashboard", "page.html", "text/html; charset=utf-8");
        Map(group, "/dashboard/page.css", "page.css", "text/css; charset=utf-8");
        Map(group, "/dashboard/users.css", "users.css", "text/css; charset=utf-8");
        foreach (string script in Scripts)
        {
            Map(group, $"/dashboard/{script}.js", $"{script}.js", "text/javascript; charset=utf-8");
        }

        routes.MapGet("/dashboard/events", DashboardStream.ServeAsync)
            .WithMetadata(new Admission(Scopes.Read, Scopes.Read) { IsOpen = true });
    }

    private static void Map(RouteGroupBuilder routes, string path, string file, string type)
    {
        byte[] content = Read(file);
        routes.MapGet(path, (HttpContext context) =>
        {
            IHeaderDictionary headers = context.Response.Headers;
            headers.ContentSecurityPolicy = Policy;
            headers.XContentTypeOptions = "nosniff";
            headers["Referrer-Policy"] = "no-referrer";
            headers.CacheControl = "no-cache";
            return Results.Bytes(content, type);
        });
    }

    private static byte[] Read(string file)
    {
        using Stream resource = typeof(DashboardEndpoints).Assembly.GetManifestResourceStream($"Dashboard/{file}")!;
        byte[] content = new byte[resource.Length];
        resource.ReadExactly(content);
        return content;
    }
}
