using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Features.Vpn.Merging;

/// <summary>
/// Sends the engine's access log to its standard output, whatever the VPN config says. The node reads there which user owns which
/// connection, to count devices and to disconnect users.
/// </summary>
internal static class AccessLog
{
    // The engines ignore keys that they do not know.
    private const string DelegatedKey = "nexaloakLog";
    private const string Off = "none";

    /// <summary>Changes a configuration in place, and records in it which settings the node takes over from the engine.</summary>
    public static void Enable(JsonObject root)
    {
        JsonObject log = root.Part("log");
        log.Remove(DelegatedKey);

        // This level switches both logs off.
        if (Off.Equals(log.Text("loglevel"), StringComparison.OrdinalIgnoreCase))
        {
            (log["loglevel"], log["access"], log["error"]) = ("error", Off, Off);
        }

        // Xray masks both logs or neither, so the node has to write and mask both.
        if (log.Text("maskAddress") is { Length: > 0 })
        {
            Delegate(log, "maskAddress");
        }

        // An engine does not start if it cannot open a log, as after a rotation to another owner.
        DelegateFile(log, "error");
        DelegateFile(log, "access");
        log.Remove("access");
    }

    /// <summary>The settings that <see cref="Enable"/> has left to the node.</summary>
    public static (string? AccessFile, string? ErrorFile, bool MasksAddresses) DelegatedIn(JsonObject root) =>
        root["log"] is JsonObject log && log[DelegatedKey] is JsonObject delegated
            ? (delegated.Text("access"), delegated.Text("error"), delegated.ContainsKey("maskAddress"))
            : default;

    // The node's own standard streams lead to the journal, where the addresses of users do not belong.
    private static void DelegateFile(JsonObject log, string key)
    {
        if (log.Text(key) is { } file and not ("" or Off or "/dev/null" or "/dev/stdout" or "/dev/stderr")
            && !file.StartsWith("/dev/fd/", StringComparison.Ordinal) && !file.StartsWith("/proc/", StringComparison.Ordinal))
        {
            Delegate(log, key);
        }
    }

    private static void Delegate(JsonObject log, string key)
    {
        log.Part(DelegatedKey)[key] = log.Text(key);
        log.Remove(key);
    }
}
