using System.Text.Json;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Countries;

/// <summary>What people and programs call the strategies.</summary>
internal static class StrategyWords
{
    private const string Usual = "spread";

    /// <summary>All of them.</summary>
    public static IReadOnlyList<string> All { get; } = [.. Enum.GetValues<Strategy>().Select(Of)];

    /// <summary>The word for a strategy.</summary>
    public static string Of(Strategy strategy) => strategy == Strategy.Unspecified ? Usual : JsonNamingPolicy.SnakeCaseLower.ConvertName(strategy.ToString());

    /// <summary>Reads one as people type it: in any case, and with hyphens.</summary>
    public static bool TryParse(string typed, out Strategy strategy)
    {
        string word = typed.Trim().Replace('-', '_');
        int place = All.TakeWhile(known => !known.Equals(word, StringComparison.OrdinalIgnoreCase)).Count();
        strategy = place < All.Count ? Enum.GetValues<Strategy>()[place] : Strategy.Unspecified;
        return place < All.Count;
    }
}
