using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>The operator's list of destinations that client profiles reach without the VPN: <c>nexaloak.direct</c>.</summary>
/// <param name="Domains">Lower-case ASCII domains. Each includes its subdomains.</param>
/// <param name="Networks">Networks in CIDR notation.</param>
internal sealed record DirectSites(IReadOnlyList<string> Domains, IReadOnlyList<string> Networks)
{
    /// <summary>The most entries. Every profile contains all of them.</summary>
    public const int MaxCount = 2_000;

    /// <summary>The empty list.</summary>
    public static DirectSites None { get; } = new([], []);

    /// <summary>The list of a validated config.</summary>
    public static DirectSites In(JsonObject root)
    {
        string[] entries = [.. (FleetOptions.Find(root, "direct") as JsonArray ?? []).Select(entry => entry!.GetValue<string>())];
        return new DirectSites(
            [.. entries.Select(DomainOf).OfType<string>().Distinct()],
            [.. entries.Select(NetworkOf).OfType<string>().Distinct()]
        );
    }

    /// <summary>Whether an entry is a domain, a suffix, an address or a network.</summary>
    public static bool IsValid(string entry) => (DomainOf(entry) ?? NetworkOf(entry)) is not null;

    private static string? NetworkOf(string entry)
    {
        // The parser also accepts "10" and "10.1" as IPv4 addresses.
        bool isV6 = entry.Contains(':', StringComparison.Ordinal);
        string cidr = entry.Contains('/', StringComparison.Ordinal) ? entry : $"{entry}/{(isV6 ? 128 : 32)}";
        return
            IPNetwork.TryParse(cidr, out IPNetwork network)
            && (isV6 ? entry.IndexOfAny(['%', '[']) < 0 : entry.Count(letter => letter == '.') == 3)
            ? network.ToString()
            : null;
    }

    private static string? DomainOf(string entry)
    {
        string name =
            entry.StartsWith("*.", StringComparison.Ordinal) ? entry[2..]
            : entry.StartsWith('.') ? entry[1..]
            : entry;
        try
        {
            string ascii = new IdnMapping().GetAscii(name.TrimEnd('.').ToLowerInvariant());
            return
                ascii.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '-' or '_')
                && !ascii.Split('.')[^1].All(char.IsAsciiDigit)
                ? ascii
                : null;
        }
        catch (ArgumentException)
        {
            return null;
        }
    }
}
