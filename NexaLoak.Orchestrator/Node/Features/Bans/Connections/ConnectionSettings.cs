using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Features.Bans.Connections;

/// <summary>Section <c>connections</c> of the configuration: what this server learns from its users' connections.</summary>
internal sealed record ConnectionSettings
{
    private const int LongestEverySeconds = 3_600;

    /// <summary>Time between two reports.</summary>
    public TimeSpan Every { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>File with the networks of addresses; <c>null</c> for none.</summary>
    public string? Networks { get; init; }

    /// <summary>Reads the section.</summary>
    /// <exception cref="OperatorException">It can't be used.</exception>
    public static ConnectionSettings Read(SettingsSection section)
    {
        var settings = new ConnectionSettings
        {
            Every = TimeSpan.FromSeconds(section.Number("everySeconds", 1, LongestEverySeconds, fallback: 60)),
            Networks = section.Has("networks") ? section.ExistingFile("networks") : null,
        };
        section.Close();
        return settings;
    }
}
