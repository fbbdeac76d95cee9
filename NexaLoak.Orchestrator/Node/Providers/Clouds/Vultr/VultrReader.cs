using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Providers.Clouds.Vultr;

/// <summary>Reads accounts at Vultr.</summary>
/// <param name="http">Sends their requests.</param>
internal sealed class VultrReader(HttpClient http) : ICloudReader
{
    private const int Debian12 = 2136;

    /// <inheritdoc/>
    public string Key => "vultr";

    /// <inheritdoc/>
    public ICloud Read(CloudSite site, SettingsSection section) => new VultrCloud(
        site.Name, site.Cluster, CloudMark.ReadApi(section, "https://api.vultr.com/v2/"), section.Text(Key).Trim(), CloudMark.ReadRegions(section, "ams"),
        section.Text("size", "vc2-1c-1gb").Trim(), section.Number("image", 1, int.MaxValue, fallback: Debian12), http);
}
