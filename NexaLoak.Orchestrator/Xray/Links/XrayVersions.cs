namespace NexaLoak.Orchestrator.Xray.Links;

/// <summary>Versions of Xray from which an app can use an entry.</summary>
internal static class XrayVersions
{
    /// <summary>The oldest in any app that gets a profile. It has Vision and REALITY.</summary>
    public static Version Oldest { get; } = new(1, 8, 0);

    /// <summary>It has XHTTP.</summary>
    public static Version Xhttp { get; } = new(24, 11, 11);

    /// <summary>It has VLESS encryption.</summary>
    public static Version VlessEncryption { get; } = new(25, 9, 5);

    /// <summary>It has Hysteria2.</summary>
    public static Version Hysteria { get; } = new(26, 1, 13);

    /// <summary>REALITY admits it by default. It can use every entry that the latest version can.</summary>
    public static Version CurrentReality { get; } = new(26, 3, 27);

    /// <summary>From this version, a server refuses clients before <see cref="CurrentReality"/> by default.</summary>
    public static Version RefusingOldReality { get; } = new(26, 7, 11);

    /// <summary>From this version, a server requires a post-quantum key share instead, which Clash can send.</summary>
    public static Version CheckingKeyShare { get; } = new(26, 9, 8);

    /// <summary>The version that an entry needs. A pure function.</summary>
    public static Version NeededFor(ClientServer server)
    {
        Version needed = server switch
        {
            { FinalMask: not "" } => CurrentReality,
            { Protocol: "hysteria" } => Hysteria,
            { Encryption: not "none" } => VlessEncryption,
            { Network: "xhttp" } => Xhttp,
            _ => Oldest,
        };
        return server.MinClientVersion > needed ? server.MinClientVersion : needed;
    }
}
