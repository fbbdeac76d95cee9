using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet.Bans;

namespace NexaLoak.Orchestrator.Providers.Reach.Url;

/// <summary>Reads observers that are a URL.</summary>
/// <param name="http">Sends their requests.</param>
internal sealed class UrlSourceReader(HttpClient http) : IReachSourceReader
{
    /// <inheritdoc/>
    public string Key => "url";

    /// <inheritdoc/>
    public IReachSource Read(string name, SettingsSection section)
    {
        string url = section.Text(Key).Trim();
        string example = url.Replace(UrlSource.Address, "192.0.2.1", StringComparison.Ordinal).Replace(UrlSource.Port, "443", StringComparison.Ordinal);
        bool isUrl = Uri.TryCreate(example, UriKind.Absolute, out Uri? parsed) && (parsed.Scheme == Uri.UriSchemeHttp || parsed.Scheme == Uri.UriSchemeHttps);
        return isUrl && example != url
            ? new UrlSource(name, url, ObserverPlace.Read(section, "network", name), ObserverPlace.Read(section, "country", ""), http)
            {
                Kind = section.Flag("own", fallback: false) ? Observer.OwnUrl : Key,
            }
            : throw section.Error(Key, $"a URL with {UrlSource.Address} in it is expected, such as https://check.example.net/?host={UrlSource.Address}&port={UrlSource.Port}.");
    }
}
