using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>
/// Ties a config to the kind of engine that it was made for. V2Ray ignores the rules with which Xray keeps users out of private networks,
/// so a config must never be started by the other kind, also not after a failed switch or a reboot.
/// </summary>
internal static class EngineKinds
{
    // Both engines ignore unknown keys. It is absent for the kind in vpn.engine, as in the configs of earlier versions.
    private const string Marker = "nexaloak-engine";

    /// <summary>The kind in a name such as "Xray 26.7.28"; <c>null</c> if it names none.</summary>
    public static EngineKind? In(string name) =>
        name.Split(' ')[0] switch
        {
            nameof(EngineKind.V2Ray) => EngineKind.V2Ray,
            nameof(EngineKind.Xray) => EngineKind.Xray,
            _ => null,
        };

    /// <summary>Refuses REALITY for V2Ray, which ignores a security that it does not know, and would serve without encryption.</summary>
    /// <exception cref="OperatorException">The config needs Xray.</exception>
    public static void RequireFeatures(string engine, string configuration)
    {
        if (In(engine) is EngineKind.V2Ray && configuration.Contains("\"security\": \"reality\"", StringComparison.OrdinalIgnoreCase))
        {
            throw OperatorException.Invalid($"{engine} has no REALITY. Install Xray with 'nexaloak vpn engine install'.");
        }

        // V2Ray refuses it too, as an "unknown config id".
        if (In(engine) is EngineKind.V2Ray && configuration.Contains("\"protocol\": \"hysteria\"", StringComparison.OrdinalIgnoreCase))
        {
            throw OperatorException.Invalid($"{engine} has no Hysteria2. Install Xray with 'nexaloak vpn engine install'.");
        }
    }

    /// <summary>Records in a config which kind it is for.</summary>
    public static void Mark(JsonObject root, EngineKind kind, EngineKind installed)
    {
        root.Remove(Marker);
        if (kind != installed)
        {
            root[Marker] = kind.ToString();
        }
    }

    /// <summary>The kind that a config is marked for; <c>null</c> if it is for the installed one.</summary>
    public static EngineKind? MarkedIn(JsonObject root) => In(root.Text(Marker) ?? "");

    /// <summary>The same for the text of a config, which need not be valid.</summary>
    public static EngineKind? MarkedIn(string configuration) =>
        configuration.Contains($"\"{Marker}\": \"{EngineKind.Xray}\"", StringComparison.Ordinal) ? EngineKind.Xray
        : configuration.Contains($"\"{Marker}\": \"{EngineKind.V2Ray}\"", StringComparison.Ordinal) ? EngineKind.V2Ray
        : null;
}
