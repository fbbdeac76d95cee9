using System.Text;

namespace NexaLoak.Orchestrator.Features.Subscriptions.Page;

/// <summary>Finds the base direction of an operator's text.</summary>
internal static class TextDirection
{
    /// <summary>The <c>dir</c> attribute. With <c>auto</c> the first letter decides, but Persian often starts with a Latin name.</summary>
    public static string Of(string text)
    {
        Rune[] initials = [.. text.Split(' ').SelectMany(word => word.EnumerateRunes().Where(Rune.IsLetter).Take(1))];
        return initials.Count(IsRightToLeft) * 2 > initials.Length ? "rtl" : "auto";
    }

    private static bool IsRightToLeft(Rune letter) => letter.Value is (>= 0x0590 and <= 0x08FF) or (>= 0xFB1D and <= 0xFEFC);
}
