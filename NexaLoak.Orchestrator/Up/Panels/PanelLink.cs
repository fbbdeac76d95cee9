using System.Collections.Specialized;
using System.Text.Json.Nodes;
using System.Web;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>A share link with every setting that it has, including those that the fleet does not know.</summary>
/// <param name="Text">The link.</param>
/// <param name="Server">The settings that the fleet knows.</param>
/// <param name="Settings">All settings by their names in the link. Those of XHTTP's <c>extra</c> are listed one by one.</param>
internal sealed record PanelLink(string Text, ClientServer Server, Dictionary<string, string> Settings)
{
    /// <summary>The name that the app sends in TLS; empty for none.</summary>
    public string ServerName =>
        Server.Security != "none" && (Server.ServerName.NullIfEmpty() ?? Server.Host) is var name && IsName(name) ? name : "";

    /// <summary>The fingerprint; empty if the app chooses.</summary>
    public string Fingerprint => Server.HasFingerprint ? Settings.GetValueOrDefault("fp", "").ToLowerInvariant() : "";

    /// <summary>The fragment as in a client path; empty for none.</summary>
    public string Fragment =>
        Settings.GetValueOrDefault("fragment", "") is var text && TlsFragment.Parse(text) is { } known ? known.ToText() : text;

    /// <summary>The HTTP path or the gRPC service.</summary>
    public string Path => Server.Network == "grpc" ? Server.ServiceName : Server.Path;

    /// <summary><c>null</c> if the link is malformed, or has a protocol that the fleet does not serve.</summary>
    public static PanelLink? Parse(string text)
    {
        try
        {
            return ShareLink.Parse(text) is { } server ? new(text, server, SettingsOf(text)) : null;
        }
        catch (Exception error) when (PanelLinks.IsMalformed(error))
        {
            return null;
        }
    }

    public static bool IsName(string host) => Uri.CheckHostName(host) is UriHostNameType.Dns && !host.Split('.')[^1].All(char.IsAsciiDigit);

    private static Dictionary<string, string> SettingsOf(string text)
    {
        Dictionary<string, string> settings = [];
        if (text.Split("://", 2) is ["vmess", var body] && PastedLink.FromBase64(body) is { } json)
        {
            Add(PanelLinks.ParseObject(json), "");
        }
        else
        {
            NameValueCollection query = HttpUtility.ParseQueryString(new Uri(text).Query);
            settings = query.AllKeys.OfType<string>().ToDictionary(key => key, key => query[key]!);
        }

        if (settings.Remove("extra", out string? extra))
        {
            Add(PanelLinks.ParseObject(extra), "extra.");
        }

        if (settings.Remove("fm", out string? finalMask))
        {
            JsonObject masks = PanelLinks.ParseObject(finalMask);
            if (masks.Items("tcp").FirstOrDefault(mask => $"{mask?["type"]}" == "fragment") is { } split && split["settings"] is { } sizes)
            {
                settings["fragment"] = $"{sizes["length"]},{sizes["delay"] ?? 0},{sizes["packets"] ?? "tlshello"}";
                masks.Items("tcp").Remove(split);
            }

            Add(masks, "fm.");
        }

        return settings.Where(setting => setting.Value is not ("" or "0" or "false" or "False" or "[]" or "{}")).ToDictionary();

        void Add(JsonObject fields, string prefix)
        {
            foreach ((string key, JsonNode? value) in fields)
            {
                settings[prefix + key] = value is JsonValue ? value.ToString() : value?.ToJsonString() ?? "";
            }
        }
    }
}
