using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Links;

/// <summary>A proxy core that apps run, and for which there is a profile.</summary>
/// <param name="Name">Its name in messages.</param>
/// <param name="WhyNot">Why it cannot use an entry; <c>null</c> if it can. A pure function.</param>
internal sealed record ClientCore(string Name, Func<ClientServer, string?> WhyNot)
{
    // What they send in the REALITY handshake, whatever their real version is.
    private static readonly Version SingBoxVersion = new(1, 8, 1);
    private static readonly Version ClashVersion = new(1, 8, 2);

    /// <summary>Xray.</summary>
    public static ClientCore Xray { get; } = new("Xray", WhyNotXray);

    /// <summary>sing-box.</summary>
    public static ClientCore SingBox { get; } =
        new("sing-box", server => WhyNotOthers(server) ?? WhyNotSingBox(server) ?? WhyRefused(server, SingBoxVersion));

    /// <summary>Clash Meta (mihomo).</summary>
    public static ClientCore Clash { get; } =
        new("Clash", server => WhyNotOthers(server) ?? WhyNotClash(server) ?? WhyRefused(server, ClashVersion));

    /// <summary>Stash, which reads a dialect of Clash's profiles.</summary>
    public static ClientCore Stash { get; } = new("Stash", server => Clash.WhyNot(server) ?? WhyNotStash(server));

    /// <summary>The cores that many apps share.</summary>
    public static IReadOnlyList<ClientCore> All { get; } = [Xray, SingBox, Clash];

    /// <summary>The version that an app has at least; <c>null</c> if it is unknown.</summary>
    public Version? Version { get; init; }

    /// <summary>
    /// Whether its app finds a server's address only in <see cref="XrayOutbound.FlatSettings"/>. All others get the nested form, because
    /// Xray before 25.10.15 cannot run the flat one, and older apps do not find the address in it.
    /// </summary>
    public bool NeedsFlatSettings { get; init; }

    /// <summary>Whether it is any version of Xray.</summary>
    public bool IsXray => Name == Xray.Name;

    /// <summary>Whether it is a version of Xray that lacks something.</summary>
    public bool IsOldXray => IsXray && Version is not null && Version < XrayVersions.CurrentReality;

    /// <summary>Whether it can use an entry.</summary>
    public bool CanUse(ClientServer server) => WhyNot(server) is null && !IsTooOldFor(server);

    private bool IsTooOldFor(ClientServer server) =>
        IsOldXray
            ? Version < XrayVersions.NeededFor(server)
            : Name == Clash.Name && Version is not null && Version < MihomoVersions.NeededFor(server);

    private static string? WhyNotXray(ClientServer server) =>
        server switch
        {
            { Network: "http" or "quic" } => $"it no longer has the transport {server.Network}",
            { Network: "kcp", FinalMask: "" } => "it no longer has V2Ray's mKCP settings",
            { MaxClientVersion: { } max } when max < ServerEngine.LatestXray.Version => $"maxClientVer {max} refuses current versions",
            _ => null,
        };

    private static string? WhyNotOthers(ClientServer server) =>
        server switch
        {
            { Network: "kcp" or "http" or "quic" } => $"the profile does not support the transport {server.Network}",
            { FinalMask: not "" } => "it has no finalmask",
            { Network: "grpc", ServiceName: ['/', ..] } => "it has no custom gRPC paths",
            { HeaderType: "http" } and ({ Security: not "none" } or { Protocol: "trojan" }) =>
                "it has the TCP HTTP header only for VLESS and VMess without TLS",
            _ => null,
        };

    private static string? WhyNotSingBox(ClientServer server) =>
        server switch
        {
            { Network: "xhttp" } => "it has no XHTTP",
            { Encryption: not "none" } => "it has no VLESS encryption",
            _ => null,
        };

    private static string? WhyNotClash(ClientServer server) =>
        server switch
        {
            { Network: "xhttp" } and ({ Protocol: not "vless" } or { Extra: not "" } or { Alpn: ["h3"] }) =>
                "the profile supports XHTTP only for VLESS over TCP, without extra settings",
            { Protocol: "trojan", Security: "none" } => "it has no Trojan without TLS",
            _ => null,
        };

    private static string? WhyNotStash(ClientServer server) =>
        server switch
        {
            { Network: "xhttp" or "httpupgrade" } => $"most of its versions lack the transport {server.Network}",
            { Encryption: not "none" } => "it has no VLESS encryption",
            { Security: "reality" } and not { Protocol: "vless", Network: "tcp" } => "it has REALITY only for VLESS over TCP",
            _ => null,
        };

    private static string? WhyRefused(ClientServer server, Version version) =>
        version < server.MinClientVersion
            ? $"REALITY refuses clients before {server.MinClientVersion}, and this app reports {version}. "
                + "To admit it, set \"minClientVer\": \"1.0.0\"; Xray warns that this makes blocking more likely"
        : server.MaxClientVersion is { } max && version > max ? $"maxClientVer {max} refuses it"
        : null;
}
