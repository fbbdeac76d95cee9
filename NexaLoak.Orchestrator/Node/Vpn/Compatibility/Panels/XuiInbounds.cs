using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Compatibility.Panels;

/// <summary>Turns the inbounds in the database of 3x-ui into those of an engine's config, as the panel does.</summary>
internal static class XuiInbounds
{
    // The panel keeps these for its links, or Xray has removed them.
    private static readonly (string Part, string Keys)[] NotForServers =
    [
        ("realitySettings", "settings"),
        ("tlsSettings", "settings verifyPeerCertInNames echForceQuery"),
        ("xhttpSettings", "downloadSettings"),
    ];

    public static string TagOf(JsonElement row) => row.Exact("tag").NullIfEmpty() ?? $"inbound-id-{row.Exact("id")}";

    /// <summary>The inbound of a row.</summary>
    /// <param name="row">The row.</param>
    /// <param name="database">Its database.</param>
    /// <param name="withClients">Whether to read its clients, who may be many.</param>
    public static JsonObject Read(JsonElement row, PanelDatabase database, bool withClients = false)
    {
        JsonObject settings = ReadSettings(database.Cell("SELECT settings FROM inbounds WHERE id = ?", row.Exact("id")), withClients);
        JsonObject stream = PanelLinks.ParseObject(row.Exact("streamSettings"));
        settings.Remove("encryption");
        stream.Remove("externalProxy");
        foreach ((string part, string keys) in NotForServers)
        {
            Array.ForEach(keys.Split(' '), key => (stream[part] as JsonObject)?.Remove(key));
        }

        if (database.Rows("inbound_fallbacks", "master_id", row.Exact("id")).Reverse().ToArray() is [_, ..] fallbacks)
        {
            settings["fallbacks"] = new JsonArray([.. fallbacks.Select(fallback => ReadFallback(fallback, database))]);
        }

        return new JsonObject(OperatorDocument.Keys) { ["tag"] = TagOf(row), ["port"] = (int)row.Amount("port") }
            .With("listen", row.Exact("listen"))
            .With("protocol", row.Keyword("protocol"))
            .With("settings", settings)
            .With("streamSettings", stream)
            .With("sniffing", PanelLinks.ParseObject(row.Exact("sniffing")));
    }

    private static JsonObject ReadFallback(JsonElement row, PanelDatabase database)
    {
        JsonElement child = database.Row("inbounds", "id", row.Exact("childId"));
        string destination = Listener.Parse(child.Exact("listen")) switch
        {
            { IsSocket: true } socket => socket.Text,
            { OwnAddress: { } address } => $"{new IPEndPoint(address, (ushort)child.Amount("port"))}",
            var other => $"{other.Text}:{child.Exact("port")}",
        };
        return new JsonObject { ["dest"] = row.Exact("dest").NullIfEmpty() ?? destination, ["xver"] = row.Amount("xver") }
            .With("name", row.Exact("name"))
            .With("alpn", row.Exact("alpn"))
            .With("path", row.Exact("path"));
    }

    private static JsonObject ReadSettings(ReadOnlySpan<byte> json, bool withClients)
    {
        var settings = new JsonObject(OperatorDocument.Keys);
        var reader = new Utf8JsonReader(json.IsEmpty ? "{}"u8 : json);
        for (reader.Read(); reader.Read() && reader.TokenType is JsonTokenType.PropertyName; )
        {
            if (reader.GetString()! is var key && key == "clients" && !withClients)
            {
                reader.Skip();
            }
            else
            {
                settings[key] = JsonNode.Parse(ref reader, OperatorDocument.Keys);
            }
        }

        return settings;
    }
}
