using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>How an app splits the start of a connection, so that a firewall does not find the SNI. Values are numbers or ranges.</summary>
/// <param name="Length">The bytes in each piece.</param>
/// <param name="Delay">The milliseconds between pieces.</param>
/// <param name="Packets">Which writes are split, or <c>tlshello</c>.</param>
internal sealed partial record TlsFragment(string Length, string Delay, string Packets)
{
    /// <summary>After this time, apps and servers give up on a handshake.</summary>
    public const int MaxSeconds = 10;

    // Of a browser without post-quantum keys.
    private const int SmallestHelloBytes = 512;

    /// <summary>Whether even the smallest handshake would take longer than <see cref="MaxSeconds"/>.</summary>
    public bool IsTooSlow => SmallestHelloBytes / AverageOf(Length) * AverageOf(Delay) > MaxSeconds * TimeSpan.MillisecondsPerSecond;

    /// <summary>Reads <c>LENGTH,DELAY[,PACKETS]</c>, as Marzban writes it; <c>null</c> if the text is invalid.</summary>
    public static TlsFragment? Parse(string text) =>
        Syntax().IsMatch(text) && text.Split(',') is var parts ? new(parts[0], parts[1], parts.ElementAtOrDefault(2) ?? "tlshello") : null;

    /// <summary>The inverse of <see cref="Parse"/>.</summary>
    public string ToText() => $"{Length},{Delay},{Packets}";

    /// <summary>Adds it to Xray's <c>finalmask</c>, which is JSON or empty.</summary>
    public string AddTo(string finalMask)
    {
        JsonObject masks = finalMask.Length == 0 ? [] : JsonNode.Parse(finalMask)!.AsObject();
        var settings = new JsonObject
        {
            ["packets"] = Packets,
            ["length"] = Length,
            ["delay"] = Delay,
        };
        masks.Items("tcp").Add((JsonNode)new JsonObject { ["type"] = "fragment", ["settings"] = settings });
        return masks.ToJsonString();
    }

    private static double AverageOf(string range) => range.Split('-').Average(number => int.Parse(number, CultureInfo.InvariantCulture));

    // Xray refuses a whole profile for a length or a packet number of zero.
    [GeneratedRegex(@"\A[1-9][0-9]{0,3}(-[1-9][0-9]{0,3})?,[0-9]{1,4}(-[0-9]{1,4})?(,(tlshello|[1-9][0-9]?(-[1-9][0-9]?)?))?\z")]
    private static partial Regex Syntax();
}
