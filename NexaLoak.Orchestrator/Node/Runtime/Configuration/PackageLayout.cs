namespace NexaLoak.Orchestrator.Configuration;

/// <summary>Where the Debian package and its units expect a node's files.</summary>
internal static class PackageLayout
{
    /// <summary>Holds the configuration, certificates and keys.</summary>
    public const string ConfigurationDirectory = "/etc/nexaloak";

    /// <summary>The only data directory in which the root-side units look for the node's requests.</summary>
    public const string DataDirectory = "/var/lib/nexaloak";

    /// <summary>Holds what must stay in memory.</summary>
    public const string RuntimeDirectory = "/run/nexaloak";

    /// <summary>The configuration with which the unit starts the node.</summary>
    public const string ConfigurationFile = $"{ConfigurationDirectory}/{FleetFolder.ConfigurationFile}";

    /// <summary>The commands that empty a server. They first archive the node's keys, data and backups in root's home directory.</summary>
    public const string ResetCommand =
        "systemctl stop nexaloak nexaloak-data-plane && "
        + $"tar --ignore-failed-read -czf /root/nexaloak-$(date +%s).tar.gz {ConfigurationDirectory} {DataDirectory} && "
        + $"rm -rf {ConfigurationDirectory} {DataDirectory} {RuntimeDirectory}";

    /// <summary>What follows <see cref="ResetCommand"/> in a message.</summary>
    public const string ResetNote = "The archive has the old keys and backups: delete it once you no longer need them.";

    /// <summary>The shell command that gives a node's files to the unit's user.</summary>
    public static string ChownCommand(string user = "nexaloak") => $"chown -R {user}: {ConfigurationDirectory} {DataDirectory}";

    /// <summary>What to do when the node cannot read one of the files that belong to a configuration.</summary>
    public static string AccessRemedy(string configurationFile) => configurationFile == ConfigurationFile
        ? $"Only root and the service user have access; if the service lacks it, run '{ChownCommand()}'."
        : "Check the path and its permissions.";
}
