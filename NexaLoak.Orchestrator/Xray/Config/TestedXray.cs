using System.Text;
using NexaLoak.Orchestrator.Fleet.Vpn;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>The Xray release that NexaLoak is tested with, and installs by default.</summary>
internal static class TestedXray
{
    /// <summary>Its version. Before it becomes 26.9.8 or later, the choice of fingerprints must follow the rule in the warning.</summary>
    public static Version Version { get; } = new(26, 7, 28);

    /// <summary>The SHA-256 of its official zip for <c>amd64</c> or <c>arm64</c>.</summary>
    public static string ChecksumFor(string architecture) =>
        Encoding.ASCII.GetString(
            architecture == "amd64"
                ? "8195d909f1109b8f3d99eefe401a3c451d7bf4af71f24d3815420f77e5dd2a40"u8
                : "f5698bb218ada3b4022db26fafc39601c5f53b46b19eb76c9616325985807501"u8
        );

    /// <summary>The warning for an engine such as "Xray 26.9.8"; <c>null</c> unless it is a newer release of Xray.</summary>
    /// <param name="name">The engine.</param>
    /// <param name="available">The engines that need no download.</param>
    public static string? WarningFor(string name, params IEnumerable<string> available) =>
        EngineBuild.ReleaseOf(name) is var release
        && EngineKinds.In(release) is EngineKind.Xray
        && ServerEngine.Of(EngineKind.Xray, release).Version > Version
            ? $"Warning: {release} is newer than the tested {Version}, and may refuse some apps: since 26.9.8, REALITY requires a "
                + "post-quantum key share. sing-box and Shadowrocket may lack it. Clash sends it only with the fingerprint chrome, "
                + $"and Xray only with chrome, firefox or safari. To go back, run 'nexaloak vpn engine {WayBack(available)}'."
            : null;

    private static string WayBack(IEnumerable<string> available) =>
        available.FirstOrDefault(name => EngineBuild.ReleaseOf(name) == $"{EngineKind.Xray} {Version}") is { } tested
            ? $"use {tested.Split(' ')[^1]}"
            : $"install {Version}";
}
