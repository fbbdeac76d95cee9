using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>
/// Gives a panel's inbounds one client path for each entry of its subscriptions. A path gets only what differs from the inbound, and only
/// settings that the fleet accepts. <see cref="LinkComparison"/> reports the rest.
/// </summary>
internal sealed class PanelPaths
{
    private readonly PanelSetup _setup;

    // The parser needs resolved aliases, and the operator's config keeps its spelling.
    private readonly JsonObject _root;
    private readonly InboundParser _parser;

    public PanelPaths(PanelSetup setup, string domain)
    {
        (_setup, _root) = (setup, setup.Config.DeepClone().AsObject());
        InboundAliases.Resolve(_root);
        _parser = new InboundParser(OldLinkCheck.AnyHost, domain, ServerEngine.LatestXray);
    }

    /// <summary>An inbound's own settings, without an address or a port; <c>null</c> if the fleet cannot write its links.</summary>
    public ClientServer? Direct(string tag)
    {
        try
        {
            Inbound inbound = Find(_root, tag);
            return _parser.Route(inbound, inbound.Seats.First(), id: "").Server;
        }
        catch (Exception error) when (error is NotSupportedException or OperatorException)
        {
            // The review names the cause.
            return null;
        }
    }

    /// <summary>Adds the paths to the setup's config, and returns the entries that have one, with the numbers of their paths.</summary>
    public PanelHost[] Add(PanelHost[] hosts)
    {
        List<PanelHost> kept = [];

        // An inbound behind a fallback inherits the proxy of the outer one.
        foreach (IGrouping<string, PanelHost> inbound in hosts.GroupBy(host => host.Inbound).OrderBy(one => IsFallback(one.Key)))
        {
            List<JsonNode> paths = [];
            foreach (PanelHost host in inbound)
            {
                if (paths.Count < ClientPath.MaxCount && Describe(host) is { } path)
                {
                    paths.Add(path);
                    kept.Add(host with { Number = paths.Count });
                    continue;
                }

                string why = paths.Count < ClientPath.MaxCount ? "the fleet cannot write it" : $"it can have {paths.Count} client paths";
                ClientServer link = host.Link.Server;
                _setup.Losses.Add($"Subscriptions lose the link to {link.Host}, port {link.Port}, of the inbound {host.Inbound}: {why}.");
            }

            foreach (JsonObject root in paths.Count == 0 ? [] : (JsonObject[])[_root, _setup.Config])
            {
                Find(root, inbound.Key).Json.Part(FleetOptions.Key)[ClientPath.Key] = new JsonArray([
                    .. paths.Select(path => path.DeepClone()),
                ]);
            }
        }

        return [.. kept];
    }

    private static Inbound Find(JsonObject root, string tag) => root.Inbounds.First(inbound => inbound.Tag == tag);

    private bool IsFallback(string tag) => Find(_root, tag).Fronts.Any(front => !front.IsReality);

    private JsonObject? Describe(PanelHost host)
    {
        (PanelLink link, ClientServer given) = (host.Link, host.Link.Server);
        JsonObject path = [];
        if (!host.IsOwn || EntryOf(host.Inbound, path) is not { } own || (own.Port, own.Security) != (given.Port, given.Security))
        {
            path.With("address", host.IsOwn ? "" : given.Host).With("port", JsonValue.Create(given.Port));
            path.With("security", given.Security == Direct(host.Inbound)!.Security ? "" : given.Security);
        }

        if (EntryOf(host.Inbound, path) is not { } entry)
        {
            return null;
        }

        // Without TLS, a proxy finds the site by the name in the address, which subscriptions replace.
        bool needsHost = entry.IsProxied && given is { Security: "none", RequestHost: "" } && PanelLink.IsName(given.Host);
        TrySet("serverName", link.ServerName, entry.ServerName);
        TrySet("host", needsHost ? given.Host : given.RequestHost, entry.RequestHost);
        TrySet("path", link.Path, entry.Network == "grpc" ? entry.ServiceName : entry.Path);
        TrySet("alpn", string.Join(',', given.Alpn), string.Join(',', entry.Alpn));
        TrySet("fingerprint", link.Fingerprint, entry.Fingerprint);
        TrySet("fragment", link.Fragment, "");
        TrySet("title", LinkTitles.TemplateOf(host), "");
        return path;

        void TrySet(string key, string value, string derived)
        {
            if (value.Length > 0 && value != derived && !value.Contains("${", StringComparison.Ordinal))
            {
                path[key] = key == "alpn" ? value.Split(',').ToJson() : value;
                if (EntryOf(host.Inbound, path) is { } changed)
                {
                    entry = changed;
                }
                else
                {
                    path.Remove(key);
                }
            }
        }
    }

    /// <returns><c>null</c> if the fleet would refuse the path, or give no link for it.</returns>
    private ClientServer? EntryOf(string tag, JsonObject path)
    {
        JsonObject trial = [];
        trial.Part(FleetOptions.Key).Items(ClientPath.Key).Add(path.DeepClone());
        try
        {
            FleetOptions.Check(new JsonObject { ["inbounds"] = new JsonArray(trial) }, (_, message) => new OperatorException(message));
        }
        catch (OperatorException)
        {
            return null;
        }

        Inbound inbound = Find(_root, tag);
        return _parser.ForApp(inbound, inbound.Seats.First(), id: "", ClientPath.Of(new Inbound(trial))[0]).Server;
    }
}
