using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Server;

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

    /// <summary>A warning for each log file of a config that the Debian package's sandbox would keep empty.</summary>
    public static IEnumerable<string> WarnOfSandbox(JsonObject root, string dataDirectory) =>
        from key in (string[])["access", "error"]
        let file = (root["log"] as JsonObject)?.Text(key)
        where IsFile(file) && !file.StartsWith($"{dataDirectory}/", StringComparison.Ordinal)
        select $"the log {FleetRules.ToText(file)} will stay empty, because servers may not write there. "
            + $"Name a file in {dataDirectory}.";

    // The node's own standard streams lead to the journal, where the addresses of users do not belong.
    private static bool IsFile([NotNullWhen(true)] string? file) =>
        file is not (null or "" or Off or "/dev/null" or "/dev/stdout" or "/dev/stderr")
        && !file.StartsWith("/dev/fd/", StringComparison.Ordinal) && !file.StartsWith("/proc/", StringComparison.Ordinal);

    private static void DelegateFile(JsonObject log, string key)
    {
        if (IsFile(log.Text(key)))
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
