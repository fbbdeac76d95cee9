using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Links;

/// <summary>Applies a <see cref="ClientPath"/> to the entry that an inbound's own settings give. A pure function.</summary>
internal static class PathSettings
{
    /// <param name="own">The entry, with the default address and port.</param>
    /// <param name="path">The path.</param>
    /// <param name="proxy">The proxy that the path inherits; <c>null</c> for none.</param>
    /// <param name="domain">The service's domain.</param>
    /// <exception cref="NotSupportedException">The entry cannot have one of the path's settings.</exception>
    public static ClientServer Apply(ClientServer own, ClientPath path, ClientPath? proxy, string domain)
    {
        ClientServer entry = path.Behind(proxy) is { HasEndpoint: true } endpoint ? BehindProxy(own, endpoint, domain) : own;
        entry = entry with
        {
            Source = path,
            IsReserve = path.IsReserve,
            ServerName = path.ServerName ?? entry.ServerName,
            RequestHost = path.Host ?? entry.RequestHost,
            Path = entry.Network == "grpc" ? "" : path.Path ?? entry.Path,
            ServiceName = entry.Network == "grpc" ? path.Path ?? entry.ServiceName : "",
            Alpn = path.Alpn?.Split(',') ?? entry.Alpn,
            ConfiguredFingerprint = path.Fingerprint ?? entry.ConfiguredFingerprint,
            Fingerprint = path.Fingerprint ?? entry.Fingerprint,
            Fragment = path.Fragment,
        };
        return (WhyUnusable(path, entry) ?? WhyRejected(own, entry)) is { } reason ? throw new NotSupportedException(reason) : entry;
    }

    private static ClientServer BehindProxy(ClientServer server, ClientPath proxy, string domain)
    {
        string name = proxy.ServerName ?? (Uri.CheckHostName(proxy.Address) is UriHostNameType.Dns ? proxy.Address! : domain);
        if (proxy.Security is not null)
        {
            if (server.Security == "reality" || server.IsDatagram || (server.Flow.Length > 0 && server.Encryption == "none"))
            {
                throw new NotSupportedException(
                    "REALITY, Vision and UDP do not pass a proxy that terminates TLS. Remove the proxy's \"security\""
                );
            }

            server = proxy.Security == "tls" ? SecurityReader.WithTls(server, name, []) : server with { Security = "none", Alpn = [] };
        }

        // A proxy selects the site by the Host header, and subscriptions name servers by address.
        bool needsHost = server is { Network: "ws" or "httpupgrade" or "xhttp", RequestHost: "", Security: not "reality" };
        return server with
        {
            IsProxied = true,
            Host = proxy.Address ?? server.Host,
            HasFixedHost = proxy.Address is not null,
            Port = proxy.Port ?? server.Port,
            ServerName = server.Security == "none" ? "" : proxy.ServerName ?? server.ServerName,
            RequestHost = proxy.Host ?? (needsHost ? name : server.RequestHost),
        };
    }

    private static string? WhyUnusable(ClientPath path, ClientServer entry) =>
        path switch
        {
            { ServerName: not null } when entry.Security == "none" => "an SNI needs TLS or REALITY. Remove the path's serverName",
            { Alpn: not null } when entry.Security != "tls" => "ALPN needs ordinary TLS. Remove the path's alpn",
            { Alpn: "h3" } when entry.Network is not ("xhttp" or "hysteria") => "this transport has no HTTP/3. Remove the path's alpn",
            { Fingerprint: not null } or { Fragment: not null } when !entry.HasFingerprint =>
                "a fingerprint or a fragment needs TLS or REALITY over TCP. Remove it from the path",
            { Fingerprint: { } name } when Fingerprints.FlawOf(name, entry) is { } flaw => $"the fingerprint {name} {flaw}. Choose another",
            { Fragment.IsTooSlow: true } =>
                $"with this fragment, a handshake would take more than {TlsFragment.MaxSeconds} s. Choose larger pieces or shorter pauses",
            { Host: not null } or { Path: not null } when entry.HeaderType != "http" && !Transport.Named(entry.Network).IsHttp =>
                "this transport sends no HTTP request. Remove \"host\" and \"path\"",
            _ => null,
        };

    // Only a proxy can rewrite a request.
    private static string? WhyRejected(ClientServer own, ClientServer entry) =>
        entry.IsProxied || own.HeaderType == "http" ? null
        : (entry.BarePath.Trim('/'), entry.ServiceName) != (own.BarePath.Trim('/'), own.ServiceName)
            ? "the inbound accepts only its own HTTP path. Use that, or set the port of the proxy that rewrites it"
        : entry.IsDatagram != own.IsDatagram ? "the inbound does not offer this ALPN. Remove the path's alpn"
        : null;
}
