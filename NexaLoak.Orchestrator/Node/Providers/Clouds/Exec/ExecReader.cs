using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Providers.Clouds.Exec;

/// <summary>Reads providers that a script of the operator's stands for.</summary>
internal sealed class ExecReader : ICloudReader
{
    private const int MostMonthly = 1_000_000;

    /// <inheritdoc/>
    public string Key => "exec";

    /// <inheritdoc/>
    public ICloud Read(CloudSite site, SettingsSection section) => new ExecCloud(
        site.Name,
        site.Cluster,
        site.Files.GetValueOrDefault(section.Text(Key))
            ?? throw section.Error(
                Key, "the script's content is missing. Set the cloud config with 'nexaloak clouds set FILE', "
                    + "which uploads the script too."),
        CloudMark.ReadRegions(section, "anywhere"),
        section.Number("monthly", 0, MostMonthly) * 100L,
        section.Flag("addresses", fallback: false))
    {
        Currency = ReadCurrency(section),
        AddressCents = section.Number("addressMonthly", 0, MostMonthly, fallback: 0) * 100L,
    };

    private static string ReadCurrency(SettingsSection section) =>
        section.Text("currency", "") is { Length: 0 or 3 } code && code.All(char.IsAsciiLetter)
            ? code.ToUpperInvariant()
            : throw section.Error("currency", "a three-letter currency code is expected, such as \"EUR\".");
}
