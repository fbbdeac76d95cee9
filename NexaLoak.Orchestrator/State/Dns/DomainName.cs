using System.Globalization;
using System.Text.RegularExpressions;

namespace NexaLoak.Orchestrator.Fleet.Dns;

/// <summary>Fully qualified domain names, in the one form that the fleet keeps: lower case, as DNS has them (<c>xn--…</c>), without the dot at the end.</summary>
internal static partial class DomainName
{
    private const int Longest = 253;

    private static readonly IdnMapping Idn = new() { AllowUnassigned = false, UseStd3AsciiRules = false };

    /// <summary>True for a name in that form.</summary>
    public static bool IsValid(string text) => text.Length <= Longest && Form().IsMatch(text);

    /// <summary>Brings a name into that form as people write it: in upper case, with a dot at the end, or in their own script.</summary>
    public static bool TryParse(string typed, out string domain)
    {
        domain = typed.Trim();
        domain = domain.EndsWith('.') ? domain[..^1] : domain;
        try
        {
            domain = domain.Length is > 0 and <= Longest ? Idn.GetAscii(domain.ToLowerInvariant()) : "";
        }
        catch (ArgumentException)
        {
            // Not a name in any script.
            domain = "";
        }

        return IsValid(domain);
    }

    /// <summary>True when <paramref name="domain"/> is <paramref name="zone"/> or lies below it.</summary>
    public static bool IsWithin(string domain, string zone) => domain == zone || domain.EndsWith($".{zone}", StringComparison.Ordinal);

    [GeneratedRegex(@"\A([a-z0-9_]([a-z0-9_-]{0,61}[a-z0-9_])?\.)+[a-z]([a-z0-9-]{0,61}[a-z0-9])?\z")]
    private static partial Regex Form();
}
