using System.Runtime.InteropServices;
using System.Text;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>Decides which spellings are the same user name.</summary>
internal static class UserNames
{
    /// <summary>The key that is equal for names which differ only by case, Unicode form, letter variants or invisible marks.</summary>
    public static string Fold(string name)
    {
        if (Ascii.IsValid(name))
        {
            return name.ToLowerInvariant().Trim();
        }

        var buffer = new List<char>(name.Length);
        NameFolding.Fold(name, buffer);
        ReadOnlySpan<char> folded = CollectionsMarshal.AsSpan(buffer).Trim();
        return folded.SequenceEqual(name) ? name : new string(folded);
    }

    /// <summary>Drops the invisible marks that come with pasted text. Joiners stay, because they are part of Persian spelling.</summary>
    public static string Clean(string name) =>
        name.Any(IsPastedMark) ? string.Concat(name.Where(sign => !IsPastedMark(sign))).Trim() : name;

    private static bool IsPastedMark(char sign) =>
        (int)sign is 0x061C or 0x200B or 0x200E or 0x200F or (>= 0x202A and <= 0x202E) or (>= 0x2066 and <= 0x2069) or 0xFEFF;
}
