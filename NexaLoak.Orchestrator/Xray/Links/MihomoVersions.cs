namespace NexaLoak.Orchestrator.Xray.Links;

/// <summary>Versions of mihomo from which an app can use an entry.</summary>
internal static class MihomoVersions
{
    /// <summary>It stands for all versions without the features below.</summary>
    public static Version Oldest { get; } = new(1, 0);

    private static Version VlessEncryption { get; } = new(1, 19, 13);

    private static Version Xhttp { get; } = new(1, 19, 22);

    /// <summary>The version that an entry needs. A pure function.</summary>
    public static Version NeededFor(ClientServer server) =>
        server switch
        {
            { Network: "xhttp" } => Xhttp,
            { Encryption: not "none" } => VlessEncryption,
            _ => Oldest,
        };
}
