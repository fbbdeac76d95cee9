using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>Reads and writes the items of an inbound's <c>certificates</c>.</summary>
internal static class CertificateItems
{
    private const string SourceKey = "source";

    /// <summary>Those that an inbound presents to clients.</summary>
    public static IReadOnlyList<JsonObject> Of(Inbound inbound) => [.. inbound.SecuritySettings.Objects("certificates").Where(IsPresented)];

    /// <summary>Whether an item is a server's certificate, and not that of a CA.</summary>
    public static bool IsPresented(JsonObject item) => item.Keyword("usage") is not ("verify" or "issue");

    /// <summary>The chain that is written into an item; empty if the item names a file.</summary>
    public static string InlineChain(JsonObject item) =>
        item.Text("certificateFile") is [_, ..]
            ? ""
            : string.Join('\n', (item["certificate"] as JsonArray ?? []).Select(line => $"{line}"));

    /// <summary>The file from which an inline chain is renewed, as <c>SERVER:PATH</c>; empty for none.</summary>
    public static string SourceOf(JsonObject item) => (item[FleetOptions.Key] as JsonObject)?.Text(SourceKey) ?? "";

    /// <summary>Writes a chain and its key into an item. An empty source leaves the item's own.</summary>
    public static JsonObject Write(JsonObject item, string chain, string key, string source)
    {
        item.Remove("keyFile");
        (item["certificate"], item["key"]) = (new JsonArray(chain), new JsonArray(key));
        if (source.Length > 0)
        {
            item[FleetOptions.Key] = new JsonObject { [SourceKey] = source };
        }

        return item;
    }
}
