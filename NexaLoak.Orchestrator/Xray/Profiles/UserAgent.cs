using System.Text.RegularExpressions;

namespace NexaLoak.Orchestrator.Xray.Profiles;

/// <summary>The beginning of a <c>User-Agent</c> header. The rest may identify the device.</summary>
/// <param name="Product">The product and its version, such as <c>v2rayNG/2.3.5</c>; empty if the header has none.</param>
/// <param name="Version">The version; <c>null</c> if it is unknown.</param>
internal readonly partial record struct UserAgent(string Product, Version? Version)
{
    /// <summary>Reads a header.</summary>
    public static UserAgent Parse(string header)
    {
        Match match = Beginning().Match(header);
        return new UserAgent(match.Value.Trim(), Version.TryParse(match.Groups[1].ValueSpan, out Version? version) ? version : null);
    }

    [GeneratedRegex(@"\A[A-Za-z][A-Za-z0-9 ._-]{0,31}(?:/v?([0-9]{1,5}(?:\.[0-9]{1,5}){0,3}))?")]
    private static partial Regex Beginning();
}
