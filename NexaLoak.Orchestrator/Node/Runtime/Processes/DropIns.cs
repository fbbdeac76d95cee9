namespace NexaLoak.Orchestrator.Processes;

/// <summary>
/// Compares the operator's drop-ins of two systemd units. An engine that needs a path or a group that only the node's unit was given would
/// not start in the data plane.
/// </summary>
internal static class DropIns
{
    private static readonly string[] Directories = ["/etc/systemd/system", "/run/systemd/system"];

    // Prefixes of keys that grant no access. The node passes its environment on.
    private static readonly string[] Harmless =
    [
        "CPU",
        "Environment",
        "Exec",
        "IO",
        "Limit",
        "LogLevel",
        "LogRate",
        "Memory",
        "Nice",
        "OOM",
        "Restart",
        "Standard",
        "Syslog",
        "Tasks",
        "Timeout",
        "Watchdog",
    ];

    /// <summary>The lines of all drop-ins of a unit.</summary>
    public static IReadOnlyList<string> Read(string unit) =>
        [
            .. Directories
                .Select(directory => Path.Combine(directory, $"{unit}.d"))
                .Where(Directory.Exists)
                .SelectMany(directory => Directory.GetFiles(directory, "*.conf"))
                .SelectMany(File.ReadAllLines),
        ];

    /// <summary>The key of a setting that may grant the node access and that the data plane lacks; <c>null</c> if there is none.</summary>
    public static string? FindMissing(IEnumerable<string> node, IEnumerable<string> dataPlane) =>
        ServiceSettings(node)
            .Except(ServiceSettings(dataPlane))
            .Select(setting => setting.Split('=')[0])
            .FirstOrDefault(key => !Harmless.Any(prefix => key.StartsWith(prefix, StringComparison.Ordinal)));

    private static IEnumerable<string> ServiceSettings(IEnumerable<string> lines)
    {
        (string section, string continued) = ("", "");
        foreach (string part in lines.Select(line => line.Trim()).Where(line => line is not ['#' or ';', ..]))
        {
            string line = continued + part;
            continued = line.EndsWith('\\') ? $"{line[..^1]} " : "";
            if (line.StartsWith('['))
            {
                section = line;
            }
            else if (section == "[Service]" && continued.Length == 0 && line.Split('=', 2) is [var key, var value])
            {
                yield return $"{key.Trim()}={value.Trim()}";
            }
        }
    }
}
