using System.Net;
using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>What the operator sets under <c>nexaloak.site</c> in the VPN config.</summary>
/// <param name="Port">A public TCP port for the site; 0 for none.</param>
/// <param name="Listen">The IP address for that port; empty for all.</param>
/// <param name="Decoy">The origin of a web server that answers other visitors; empty for the built-in pages.</param>
/// <param name="Html">The home page; empty for the built-in one.</param>
internal sealed record SiteOptions(int Port, string Listen, string Decoy, string Html)
{
    /// <summary>The public port that a config sets; 0 for none.</summary>
    public static int PortIn(JsonObject document) => (int?)Find(document)?["port"] ?? 0;

    /// <summary>Closes the site's own port to other machines, if a config has one.</summary>
    public static void ListenOnLoopback(JsonObject document)
    {
        if (PortIn(document) > 0)
        {
            Find(document)!["listen"] = IPAddress.Loopback.ToString();
        }
    }

    /// <summary>Reads them from a config whose placeholders are filled in.</summary>
    /// <exception cref="OperatorException">They are invalid.</exception>
    public static SiteOptions Read(JsonObject document, string domain)
    {
        JsonObject fields = Find(document) ?? [];
        var options = new SiteOptions(PortIn(document), Text(fields, "listen"), Text(fields, "decoy"), Text(fields, "html"));
        return options switch
        {
            { Listen.Length: > 0 } when options.Port == 0 || !IPAddress.TryParse(options.Listen, out _) => throw Error(
                ".listen",
                "an IP address for \"port\" is expected. Leave it out to listen on all addresses."
            ),
            { Decoy.Length: > 0, Html.Length: > 0 } => throw Error("", "\"decoy\" and \"html\" exclude each other. Remove one."),
            { Decoy.Length: > 0 } => options with { Decoy = OriginOf(options.Decoy, domain) },
            _ => options,
        };
    }

    private static JsonObject? Find(JsonObject document) => FleetOptions.Find(document, "site") as JsonObject;

    private static string Text(JsonObject fields, string key) =>
        fields[key] is null ? "" : fields.Text(key) ?? throw Error($".{key}", "a string is expected.");

    private static string OriginOf(string text, string domain) =>
        !Uri.TryCreate(text, UriKind.Absolute, out Uri? url) || url is not { Scheme: "http" or "https", PathAndQuery: "/", UserInfo: "" }
            ? throw Error(".decoy", "the URL of a web server without a path is expected, such as http://127.0.0.1:8080.")
        : url.IdnHost.Equals(domain, StringComparison.OrdinalIgnoreCase)
            ? throw Error(".decoy", $"{domain} is this site itself. Name another web server.")
        : url.GetLeftPart(UriPartial.Authority);

    private static OperatorException Error(string path, string causeAndRemedy) => new($"$.nexaloak.site{path}: {causeAndRemedy}");
}
