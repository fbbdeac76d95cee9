using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Links;

/// <summary>The browsers whose TLS handshake apps can imitate.</summary>
internal static class Fingerprints
{
    public const string Default = "chrome";

    /// <summary>The one to try where the default is blocked.</summary>
    public const string Alternative = "firefox";

    /// <summary>The names that all cores know. A core refuses a whole profile for an unknown one.</summary>
    public static IReadOnlyList<string> All { get; } =
    [Default, Alternative, "safari", "ios", "edge", "qq", "android", "360", "random", "randomized"];

    /// <summary>The one in an inbound's TLS or REALITY settings, also where 3x-ui keeps it; <c>null</c> for none.</summary>
    public static string? In(Inbound inbound)
    {
        JsonObject settings = inbound.SecuritySettings;
        string?[] names = [settings.Text("fingerprint"), settings.Section("settings").Text("fingerprint")];
        return Array.Find(names, name => !string.IsNullOrEmpty(name))?.ToLowerInvariant();
    }

    /// <summary>Whether an entry can have a fingerprint.</summary>
    public static bool Suits(string name, ClientServer entry) => entry.HasFingerprint && All.Contains(name) && FlawOf(name, entry) is null;

    /// <summary>Why an entry would fail with a known fingerprint; <c>null</c> if it would not.</summary>
    public static string? FlawOf(string name, ClientServer entry) =>
        (name, entry) switch
        {
            ("android" or "360", not { Security: "tls", Flow: "" }) => "lacks TLS 1.3",
            ("randomized", _) => "often draws a handshake that fails",
            _ => null,
        };
}
