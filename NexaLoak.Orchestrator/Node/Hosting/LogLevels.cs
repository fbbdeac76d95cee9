using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Hosting;

/// <summary>The log levels that an operator can choose.</summary>
internal static class LogLevels
{
    /// <summary>Their names, the most verbose first.</summary>
    public static string[] Names => ["debug", "info", "warning", "error"];

    /// <summary>The level of a name; <c>null</c> for an unknown one.</summary>
    public static LogLevel? Find(string? name) =>
        name switch
        {
            "debug" => LogLevel.Debug,
            "info" => LogLevel.Information,
            "warning" => LogLevel.Warning,
            "error" => LogLevel.Error,
            _ => null,
        };

    /// <summary>Reads <c>logLevel</c> from a node's configuration.</summary>
    public static LogLevel Read(SettingsSection root)
    {
        string name = root.Text("logLevel", fallback: "info");
        return Find(name) ?? throw root.Error("logLevel", $"'{name}' is not a log level. Use one of {string.Join(", ", Names)}.");
    }
}
