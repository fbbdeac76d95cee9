using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Documents;
using NexaLoak.Orchestrator.Features.Vpn.Merging;

namespace NexaLoak.Orchestrator.Features.Subscriptions.Site;

/// <summary>Connects the inbounds that name <c>${site}</c> to the node's site, and adds the site's settings to the config.</summary>
internal static class SiteMerger
{
    private const string Placeholder = "${" + Placeholders.Site + "}";

    /// <summary>Whether an inbound has REALITY with the site as its target.</summary>
    public static bool IsTargetOf(JsonObject inbound) =>
        inbound["streamSettings"] is JsonObject stream
        && "reality".Equals(stream.Text("security"), StringComparison.OrdinalIgnoreCase)
        && stream["realitySettings"] is JsonObject reality
        && reality.Text(TargetKey(reality)) == Placeholder;

    /// <summary>Changes a config in place; one that does not use the site stays as it is.</summary>
    /// <param name="root">The config, with all other placeholders filled in.</param>
    /// <param name="server">This server.</param>
    /// <param name="page">The probe page's path.</param>
    /// <param name="certificate">Provides the domain's certificate.</param>
    /// <exception cref="OperatorException">The site is set up wrongly, or cannot run on this server.</exception>
    public static void Add(JsonObject root, VpnSite server, string page, CertificateFile certificate)
    {
        var options = SiteOptions.Read(root, server.Domain);
        JsonObject[] inbounds = [.. root.Items("inbounds").OfType<JsonObject>()];
        JsonObject[] targets = [.. inbounds.Where(IsTargetOf).Select(inbound => inbound.Part("streamSettings").Part("realitySettings"))];
        JsonObject[] fallbacks = [.. inbounds.SelectMany(FallbacksToSite)];
        foreach (JsonObject inbound in inbounds.Where(inbound => PageFallback.IsTls(inbound) && FallbacksToSite(inbound).Any()))
        {
            // Without TLS of its own the site cannot negotiate HTTP/2.
            inbound.Part("streamSettings").Part("tlsSettings")["alpn"] ??= new JsonArray("http/1.1");
        }

        Array.ForEach(targets, reality => Connect(reality, TargetKey(reality), server.SiteSocket));
        Array.ForEach(fallbacks, fallback => Connect(fallback, "dest", server.SiteHttpSocket));
        RefuseOtherUses(root);
        bool servesTls = targets.Length > 0 || options.Port > 0;
        if (!servesTls && fallbacks.Length == 0)
        {
            return;
        }

        Check(root, server, options, lacksCertificate: servesTls && certificate.Content.Length == 0);
        string file = servesTls ? certificate.Provide() : "";
        new SiteSettings(
            options,
            server.Domain,
            file,
            server.SiteSocket,
            server.SiteHttpSocket,
            server.GateSocket,
            server.Page,
            page
        ).AddTo(root);
    }

    // Xray prefers the newer name.
    private static string TargetKey(JsonObject reality) => reality["target"] is null ? "dest" : "target";

    private static IEnumerable<JsonObject> FallbacksToSite(JsonObject inbound) =>
        ((inbound["settings"] as JsonObject)?["fallbacks"] as JsonArray ?? [])
            .OfType<JsonObject>()
            .Where(fallback => fallback.Text("dest") == Placeholder);

    private static void Connect(JsonObject fields, string key, string socket)
    {
        fields[key] = socket;
        fields["xver"] = 1;
        fields.Remove("type");
    }

    private static void RefuseOtherUses(JsonObject root) =>
        Placeholders.Fill(root, name =>
            name != Placeholders.Site
                ? $"${{{name}}}"
                : throw new OperatorException(
                    $"{Placeholder} must be the whole \"target\" of an inbound with REALITY, or the whole \"dest\" of a fallback. "
                        + "Remove it elsewhere."
                )
        );

    private static void Check(JsonObject root, VpnSite server, SiteOptions options, bool lacksCertificate)
    {
        if (server.SiteSocket.Length == 0)
        {
            throw new OperatorException($"The config uses the node's site, which needs {SubscriptionPort.ChildRequirement}");
        }

        if (options.Port > 0 && InboundPorts.In(root)(options.Port))
        {
            throw new OperatorException($"$.nexaloak.site.port: an inbound already uses port {options.Port}. Choose another one.");
        }

        if (lacksCertificate)
        {
            throw new OperatorException(
                "The config uses the node's site, and the fleet has no certificate for its domain. On a voter, get one with "
                    + "'nexaloak certificate get --agree', or set your own with 'nexaloak secrets set domain-tls --file FILE'."
            );
        }
    }
}
