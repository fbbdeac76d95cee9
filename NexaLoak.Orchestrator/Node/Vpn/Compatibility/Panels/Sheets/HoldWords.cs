using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Users.Input;

namespace NexaLoak.Orchestrator.Compatibility.Panels.Sheets;

/// <summary>The words with which a table says that an account's time starts with its first use.</summary>
internal static class HoldWords
{
    // A phrase precedes the shorter ones that it contains.
    private static readonly string[] Phrases = UserNames
        .Fold(
            "on hold,onhold,hold,prepaid,pre paid,not started,delayed start,start after first use,start on first use,after first use,"
                + "from first use,after first connection,from first connection,"
                + "в ожидании,ожидание,отложенный старт,с первого входа,с первого подключения,после первого подключения,"
                + "در انتظار اتصال,در انتظار,پس از اولین اتصال,待激活,首次使用后"
        )
        .Split(',');

    /// <summary>The phrases as headings, which have no spaces.</summary>
    public static string Headings => string.Join(' ', Phrases.Select(phrase => phrase.Replace(" ", "", StringComparison.Ordinal)));

    /// <summary>The rest of a cell that has such a phrase, as "30d" for "30d (on hold)"; <c>null</c> if it has none.</summary>
    public static string? Remove(string cell)
    {
        string text = TypedText.Normalize(cell).Replace('_', ' ').Replace('-', ' ');
        return Array.Find(Phrases, phrase => text.Contains(phrase, StringComparison.Ordinal)) is { } found
            ? text.Replace(found, "", StringComparison.Ordinal).Trim(' ', '(', ')', ',')
            : null;
    }
}
