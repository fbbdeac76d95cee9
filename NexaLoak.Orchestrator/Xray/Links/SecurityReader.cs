using System.Globalization;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Links;

/// <summary>Reads an inbound's TLS or REALITY settings as a client needs them. Pure functions.</summary>
internal static class SecurityReader
{
    private static readonly Version DefaultMinimum = new(26, 3, 27);

    /// <summary>Adds the security of the inbound that does the handshake to an entry that has its transport.</summary>
    /// <exception cref="NotSupportedException">The security is unknown.</exception>
    /// <exception cref="OperatorException">The REALITY key is invalid.</exception>
    public static ClientServer Read(ClientServer server, Inbound inbound, string domain, ServerEngine engine)
    {
        JsonObject settings = inbound.SecuritySettings;
        server = inbound.Security switch
        {
            "none" => server,
            "tls" => WithTls(server, settings.Text("serverName") is { Length: > 0 } name ? name : domain, settings.List("alpn") ?? []),
            "reality" => server with
            {
                Security = "reality",
                ServerName = settings.List("serverNames")?.FirstOrDefault(name => name.Length > 0) ?? "",
                AcceptedNames = settings.List("serverNames") ?? [],
                ShortId = settings.List("shortIds") is [var id, ..] ? id : "",
                PublicKey = ClientServer.PublicKeyOf(settings.Text("privateKey") ?? ""),
                MinClientVersion = VersionOf(settings.Text("minClientVer"))
                    ?? (engine.Version >= XrayVersions.RefusingOldReality ? DefaultMinimum : null),
                MaxClientVersion = VersionOf(settings.Text("maxClientVer")),
            },
            var other => throw new NotSupportedException($"the security '{other}' is not supported. Use tls or reality"),
        };
        return Fingerprints.In(inbound) is { } fingerprint && Fingerprints.Suits(fingerprint, server)
            ? server with
            {
                Fingerprint = fingerprint,
                ConfiguredFingerprint = fingerprint,
            }
            : server;
    }

    /// <summary>Adds TLS. An upgrade request needs HTTP/1.1, whatever else the server offers.</summary>
    public static ClientServer WithTls(ClientServer server, string name, IReadOnlyList<string> alpn) =>
        server with
        {
            Security = "tls",
            ServerName = name,
            Alpn = server.Network switch
            {
                "ws" or "httpupgrade" => ["http/1.1"],
                "hysteria" when alpn.Count == 0 || alpn.Contains("h3") => ["h3"],
                _ => alpn,
            },
        };

    // Xray fills missing parts with zeros.
    private static Version? VersionOf(string? text)
    {
        if (string.IsNullOrEmpty(text))
        {
            return null;
        }

        int[] parts = [.. text.Split('.').Select(part => byte.TryParse(part, CultureInfo.InvariantCulture, out byte n) ? n : -1), 0, 0];
        return parts.Contains(-1)
            ? throw new NotSupportedException("minClientVer or maxClientVer is invalid. Write a version such as 1.0.0")
            : new Version(parts[0], parts[1], parts[2]);
    }
}
