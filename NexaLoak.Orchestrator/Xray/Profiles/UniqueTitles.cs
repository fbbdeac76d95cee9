using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Xray.Profiles;

/// <summary>Numbers repeated titles, because apps refuse or merge entries with the same one.</summary>
/// <param name="reserved">The titles that are already taken.</param>
internal sealed class UniqueTitles(params string[] reserved)
{
    private readonly Dictionary<string, int> _uses = reserved.ToDictionary(title => title, _ => 1, StringComparer.Ordinal);

    /// <summary>The entries with unique titles. A pure function.</summary>
    public static IReadOnlyList<ClientServer> For(IEnumerable<ClientServer> entries)
    {
        var titles = new UniqueTitles();
        return [.. entries.Select(entry => entry with { Title = titles.Add(entry.Title) })];
    }

    /// <summary>Takes the title, or else the title with the next free number.</summary>
    public string Add(string title)
    {
        string candidate = title;
        while (!_uses.TryAdd(candidate, 1))
        {
            candidate = $"{title} ({++_uses[title]})";
        }

        return candidate;
    }
}
