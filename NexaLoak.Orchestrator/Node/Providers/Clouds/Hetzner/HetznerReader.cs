using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Providers.Clouds.Hetzner;

/// <summary>Reads accounts at Hetzner Cloud.</summary>
/// <param name="http">Sends their requests.</param>
internal sealed class HetznerReader(HttpClient http) : ICloudReader
{
    /// <inheritdoc/>
    public string Key => "hetzner";

    /// <inheritdoc/>
    public ICloud Read(CloudSite site, SettingsSection section) => new HetznerCloud(
        site.Name, site.Cluster, CloudMark.ReadApi(section, "https://api.hetzner.cloud/v1/"), section.Text(Key).Trim(), CloudMark.ReadRegions(section, "fsn1"),
        section.Text("size", "cx23").Trim(), section.Text("image", "debian-12").Trim(), http);
}
