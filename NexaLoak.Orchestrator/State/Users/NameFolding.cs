using System.Collections;
using System.Text;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>
/// Folds text beyond ASCII. The runtime cannot: it has no normalization without ICU, and its case tables change between versions.
/// </summary>
internal sealed class NameFolding
{
    // The arithmetic decomposition of Hangul syllables: The Unicode Standard, section 3.12.
    private const int FirstSyllable = 0xAC00;
    private const int LastSyllable = 0xD7A3;
    private const int FirstLead = 0x1100;
    private const int FirstVowel = 0x1161;
    private const int NoTail = 0x11A7;
    private const int Vowels = 21;
    private const int Tails = 28;

    private static readonly Lazy<NameFolding> Loaded = new(() => new NameFolding());

    private readonly Dictionary<int, string> _replacements = [];
    private readonly BitArray _isReplaced = new(char.MaxValue + 1);
    private readonly byte[] _classes = new byte[char.MaxValue + 1];

    private NameFolding()
    {
        foreach ((int code, int offset, int[] values) in Entries(NameFoldingData.Replacements))
        {
            _replacements[code] = string.Concat(
                values.Select((value, index) => char.ConvertFromUtf32(index == values.Length - 1 ? value + offset : value))
            );
            _isReplaced[char.ConvertFromUtf32(code)[0]] = true;
        }

        foreach ((int code, _, int[] values) in Entries(NameFoldingData.CombiningClasses))
        {
            _classes[code] = (byte)values[0];
        }
    }

    /// <summary>Replaces the content of <paramref name="folded"/> with the folded text. A search reuses one buffer for all users.</summary>
    public static void Fold(string text, List<char> folded) => Loaded.Value.Write(text, folded);

    private static IEnumerable<(int Code, int Offset, int[] Values)> Entries(ReadOnlySpan<byte> table) =>
        Encoding
            .ASCII.GetString(table)
            .Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries)
            .SelectMany(entry =>
            {
                string[] parts = entry.Split(':');
                (int[] range, int[] values) = (Numbers(parts[0], '-'), Numbers(parts[1], ','));
                return Enumerable.Range(0, range[^1] - range[0] + 1).Select(offset => (range[0] + offset, offset, values));
            });

    private static int[] Numbers(string text, char separator) =>
        Array.ConvertAll(text.Split(separator, StringSplitOptions.RemoveEmptyEntries), number => Convert.ToInt32(number, 16));

    private void Write(string text, List<char> folded)
    {
        folded.Clear();
        for (int i = 0; i < text.Length; i++)
        {
            char next = text[i];
            if (_isReplaced[next] && Rune.TryGetRuneAt(text, i, out Rune rune) && _replacements.TryGetValue(rune.Value, out string? parts))
            {
                i += rune.Utf16SequenceLength - 1;
                foreach (char part in parts)
                {
                    Append(part, folded);
                }
            }
            else if ((int)next is >= FirstSyllable and <= LastSyllable)
            {
                (int head, int tail) = Math.DivRem(next - FirstSyllable, Tails);
                folded.Add((char)(FirstLead + (head / Vowels)));
                folded.Add((char)(FirstVowel + (head % Vowels)));
                if (tail > 0)
                {
                    folded.Add((char)(NoTail + tail));
                }
            }
            else
            {
                Append(next, folded);
            }
        }
    }

    // Keeps combining marks in canonical order.
    private void Append(char next, List<char> folded)
    {
        folded.Add(next);
        for (int i = folded.Count - 1; _classes[next] > 0 && i > 0 && _classes[folded[i - 1]] > _classes[next]; i--)
        {
            (folded[i], folded[i - 1]) = (folded[i - 1], next);
        }
    }
}
