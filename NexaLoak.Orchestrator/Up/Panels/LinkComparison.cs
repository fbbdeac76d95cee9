using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>Compares a link of the panel with the fleet's, setting by setting. A pure function.</summary>
internal static class LinkComparison
{
    private const int MaxValueLength = 60;

    // Those that Compare reads through the parsed link, in both spellings. Any short ID of the inbound is as good as another.
    private static readonly string[] Parsed =
    [
        .. "add aid alpn authority encryption flow fp fragment headerType host id mode net path".Split(' '),
        .. "pbk port ps scy security seed serviceName sid sni tls type v extra.mode".Split(' '),
    ];

    // Panels write out Xray's defaults.
    private static readonly (string, string)[] Defaults =
    [
        ("extra.scMaxEachPostBytes", "1000000"),
        ("extra.scMaxConcurrentPosts", "100"),
        ("extra.scMinPostsIntervalMs", "30"),
        ("extra.xPaddingBytes", "100-1000"),
        ("x_padding_bytes", "100-1000"),
    ];

    // An app connects just as well without these.
    private static readonly string[] Tuning = ["spx", "heartbeatPeriod", "x_padding_bytes", "extra."];

    /// <summary>Each difference as the end of a sentence. It is a loss if a customer may need the panel's setting to connect.</summary>
    /// <param name="host">The entry.</param>
    /// <param name="panel">One of its links.</param>
    /// <param name="entry">The fleet's entry for the same customer.</param>
    public static IEnumerable<(string Text, bool IsLoss)> Of(PanelHost host, PanelLink panel, ClientServer entry)
    {
        PanelLink fleet = PanelLink.Parse(ClientLinks.Of(entry))!;
        (string Name, Func<PanelLink, string> Read)[] exact =
        [
            ("address", link => host.IsOwn && (link == panel || !entry.HasFixedHost) ? "" : link.Server.Host),
            ("port", link => $"{link.Server.Port}"),
            ("cipher", link => link.Server.Cipher),
            ("encryption", link => link.Server.Encryption),
            ("flow", link => link.Server.Flow),
            ("header type", link => link.Server.HeaderType),
            ("security", link => link.Server.Security),
            ("path", link => link.Path.TrimStart('/')),
            ("seed", link => link.Server.Seed),
        ];
        (string Name, Func<PanelLink, string> Read)[] optional =
        [
            ("SNI", link => link.ServerName),
            ("Host header", link => link.Server.RequestHost),
            ("mode", link => link.Server.Mode is "auto" or "gun" ? "" : link.Server.Mode),
            ("ALPN", link => string.Join(',', link.Server.Alpn)),
            ("fingerprint", link => link.Fingerprint),
            ("fragment", link => link.Fragment),
        ];
        foreach ((string name, Func<PanelLink, string> read) in exact.Concat(optional))
        {
            bool isDrawn = name is "address" or "SNI" or "Host header" or "path" && host.Varies(read) && read(fleet) == read(host.Link);
            if (isDrawn)
            {
                yield return ($"always has the {name} {Quote(read(fleet))}, which the panel varies", false);
            }
            else if (read(panel) != read(fleet))
            {
                yield return (Describe(name, read(panel), read(fleet)), read(panel).Length > 0 || exact.Any(one => one.Name == name));
            }
        }

        // Values may be secrets or differ for each customer, so only the names are shown.
        foreach ((string name, string value) in panel.Settings.Where(one => !Parsed.Contains(one.Key)))
        {
            if (fleet.Settings.GetValueOrDefault(name) != value && !Defaults.Contains((name, value)))
            {
                bool isTuning = name != "extra.downloadSettings" && Tuning.Any(start => name.StartsWith(start, StringComparison.Ordinal));
                yield return ($"lacks the panel's {FleetRules.ToText(name, MaxValueLength)}", !isTuning);
            }
        }
    }

    private static string Describe(string name, string panel, string fleet) =>
        panel.Length == 0 ? $"also has the {name} {Quote(fleet)}"
        : fleet.Length == 0 ? $"lacks the {name} {Quote(panel)}"
        : $"has the {name} {Quote(fleet)} instead of {Quote(panel)}";

    private static string Quote(string value) => $"'{FleetRules.ToText(value, MaxValueLength)}'";
}
