using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Providers.Clouds.DigitalOcean;

/// <summary>Reads accounts at DigitalOcean.</summary>
/// <param name="http">Sends their requests.</param>
internal sealed class DigitalOceanReader(HttpClient http) : ICloudReader
{
    /// <inheritdoc/>
    public string Key => "digitalocean";

    /// <inheritdoc/>
    public ICloud Read(CloudSite site, SettingsSection section) => new DigitalOceanCloud(
        site.Name, site.Cluster, CloudMark.ReadApi(section, "https://api.digitalocean.com/v2/"), section.Text(Key).Trim(), CloudMark.ReadRegions(section, "ams3"),
        section.Text("size", "s-1vcpu-1gb").Trim(), section.Text("image", "debian-12-x64").Trim(), http);
}
