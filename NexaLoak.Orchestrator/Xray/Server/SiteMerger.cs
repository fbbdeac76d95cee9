using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Server;

/// <summary>Connects the inbounds that name <c>${site}</c> to the node's site, and adds the site's settings to the config.</summary>
internal static class SiteMerger
{
    private const string Placeholder = Inbound.OwnSite;

    /// <summary>Changes a config in place; one that does not use the site stays as it is.</summary>
    /// <param name="root">The config, with all other placeholders filled in.</param>
    /// <param name="sockets">This server's sockets.</param>
    /// <param name="page">The probe page's path.</param>
    /// <param name="certificates">Provides the files of the fleet's certificates, that of the main name first.</param>
    /// <param name="names">What the site answers for.</param>
    /// <exception cref="OperatorException">The site is set up wrongly, or cannot run on this server.</exception>
    public static void Add(JsonObject root, ServerSockets sockets, string page, Func<string[]> certificates, SiteNames names)
    {
        var options = SiteOptions.Read(root, names.Served[0]);
        Inbound[] inbounds = [.. root.Inbounds];
        Inbound[] targets = [.. inbounds.Where(SiteInbounds.ForwardsTls)];
        SharedPort? shared = Share([.. inbounds.Where(SiteInbounds.SharesPort)], names);
        Inbound[] fronts = sockets.Site.Length > 0 ? [.. inbounds.Where(SiteInbounds.FallsBack)] : [];
        Array.ForEach(fronts, inbound => PrepareFront(inbound, names.AdminCertificate));
        JsonObject[] fallbacks = [.. inbounds.SelectMany(FallbacksToSite)];
        foreach (Inbound inbound in inbounds.Where(inbound => inbound.IsTls && FallbacksToSite(inbound).Any()))
        {
            // Fallbacks by path need HTTP/1.1, so HTTP/2 is offered only by choice.
            inbound.EditStream("tlsSettings")["alpn"] ??= new JsonArray("http/1.1");
        }

        Array.ForEach(targets, inbound => Connect(inbound.SecuritySettings, inbound.TargetKey, sockets.Site));
        Array.ForEach(fallbacks, fallback => Connect(fallback, "dest", sockets.SiteHttp));
        RefuseOtherUses(root);
        bool servesTls = targets.Length > 0 || options.Port > 0;
        if (!servesTls && fallbacks.Length == 0)
        {
            return;
        }

        string[] files = servesTls ? certificates() : [""];
        Check(root, sockets, options, lacksCertificate: files.Length == 0);
        new SiteSettings(options, names.Served[0], files[0], sockets.Site, sockets.SiteHttp, sockets.Gate, sockets.Page, page)
        {
            OtherCertificates = files.Length > 1 ? files[1..] : null,
            Shared = shared,
            RuntimeDirectory = fronts.Length > 0 && names.AdminCertificate.Length > 0 ? sockets.Directory : null,
        }.AddTo(root);
    }

    // An inbound that ends TLS in front of the site does so for the admin name too.
    private static void PrepareFront(Inbound inbound, string adminCertificate)
    {
        if (SiteInbounds.FallbackFor(inbound, alpn: "") is null)
        {
            inbound.Json.Part("settings").Items("fallbacks").Add((JsonNode)new JsonObject { ["dest"] = Placeholder });
        }

        if (adminCertificate.Length > 0)
        {
            var entry = new JsonObject { ["certificateFile"] = adminCertificate, ["keyFile"] = adminCertificate };
            inbound.EditStream("tlsSettings").Items("certificates").Add((JsonNode)entry);
        }
    }

    private static SharedPort? Share(Inbound[] inbounds, SiteNames names)
    {
        if (inbounds.Length == 0)
        {
            return null;
        }

        string target = inbounds[0].Target!;
        if (
            !Uri.TryCreate($"tcp://{target}", UriKind.Absolute, out Uri? url)
            || url is not { Port: > 0, PathAndQuery: "/", UserInfo: "" }
            || inbounds.Any(one => one.Target != target || new Front(one, one.SecuritySettings).ProxyVersion > 0)
        )
        {
            throw new OperatorException(
                "Inbounds with \"site\": true need one and the same REALITY target, as HOST:PORT and without xver. "
                    + "Change the target, or remove \"site\"."
            );
        }

        Array.ForEach(inbounds, inbound => inbound.SecuritySettings[Inbound.OperatorsTarget] = target);
        return new SharedPort(url.IdnHost, url.Port, [.. names.Served], names.IsHidden);
    }

    private static IEnumerable<JsonObject> FallbacksToSite(Inbound inbound) =>
        inbound.Fallbacks.Where(fallback => fallback.Text("dest") == Placeholder);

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

    private static void Check(JsonObject root, ServerSockets sockets, SiteOptions options, bool lacksCertificate)
    {
        if (sockets.Site.Length == 0)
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
                    + "'nexaloak dns certificate enable --agree', or set your own with 'nexaloak secrets set domain-tls --file FILE'."
            );
        }
    }
}
