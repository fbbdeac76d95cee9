using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Providers.Reach.Globalping;

/// <summary>Reads observers that are countries at Globalping.</summary>
/// <param name="http">Sends their requests.</param>
/// <param name="time">The clock.</param>
internal sealed class GlobalpingReader(HttpClient http, TimeProvider time) : IReachSourceReader
{
    private const string Api = "https://api.globalping.io/";

    /// <inheritdoc/>
    public string Key => "globalping";

    /// <inheritdoc/>
    public IReachSource Read(string name, SettingsSection section)
    {
        IReadOnlyList<string> countries = section.Texts(Key);
        if (countries.Count == 0 || !countries.All(country => country.Length == 2 && country.All(char.IsAsciiLetter)))
        {
            throw section.Error(Key, "a list of two-letter country codes is expected, such as [\"IR\", \"RU\"].");
        }

        TimeSpan? every = section.Number("everyMinutes", 1, 1_440, fallback: 0) is > 0 and var set ? TimeSpan.FromMinutes(set) : null;
        var options = new GlobalpingOptions(
            section.Address("api", Api), [.. countries.Select(country => country.ToUpperInvariant()).Distinct()],
            section.Number("probes", 1, 50, fallback: 3), every, section.Text("token", "").Trim());
        return options.Token.All(sign => sign is > ' ' and <= '~')
            ? new GlobalpingSource(name, options, http, time)
            : throw section.Error("token", "it contains a space or a non-ASCII character. Copy it again from the Globalping dashboard.");
    }
}
