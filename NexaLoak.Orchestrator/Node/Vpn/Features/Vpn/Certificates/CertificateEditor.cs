using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Vpn.Certificates;

/// <summary>Writes a renewed certificate into the text of a VPN config. All other text stays, with its comments. Pure functions.</summary>
internal static class CertificateEditor
{
    /// <summary>The config with a chain in place of each older one for its names, and the number of items that have these names.</summary>
    /// <param name="config">A valid config.</param>
    /// <param name="chain">The chain.</param>
    /// <param name="key">Its private key.</param>
    /// <param name="source">The file from which its renewals come, as <c>SERVER:PATH</c>; empty for none.</param>
    public static (string Config, int Matches) Renew(string config, CertificateChain chain, string key, string source)
    {
        byte[] json = Encoding.UTF8.GetBytes(HashComments.Blank(config));
        using var document = JsonDocument.Parse(json, OperatorDocument.Syntax);
        IEnumerable<JsonElement> items =
            from inbound in Items(Field(document.RootElement, "inbounds"))
            from item in Items(Field(Field(Field(inbound, "streamSettings"), "tlsSettings"), "certificates"))
            select item;
        var text = new StringBuilder(config);
        int matches = 0;
        foreach (JsonElement element in items.Reverse())
        {
            JsonObject item = JsonObject.Create(element, OperatorDocument.Keys)!;
            string known = CertificateItems.SourceOf(item);
            if (
                !CertificateItems.IsPresented(item)
                || CertificateChain.Parse(CertificateItems.InlineChain(item)) is not { } old
                || !Succeeds(chain, old, isSameFile: source.Length > 0 && source == known)
            )
            {
                continue;
            }

            matches++;
            if (chain.NotAfter > old.NotAfter || (chain.NotAfter == old.NotAfter && known.Length == 0 && source.Length > 0))
            {
                ReadOnlySpan<byte> raw = JsonMarshal.GetRawUtf8Value(element);
                json.AsSpan().Overlaps(raw, out int offset);
                int start = Encoding.UTF8.GetCharCount(json, 0, offset);
                string written = CertificateItems.Write(item, chain.Pem, key, source).ToJsonString(ReadableJson.Options);
                text.Remove(start, Encoding.UTF8.GetCharCount(raw))
                    .Insert(start, written.ReplaceLineEndings($"\n{IndentAt(config, start)}"));
            }
        }

        return (text.ToString(), matches);
    }

    // Apps may pin a self-signed certificate, and refuse one that they have not pinned. A followed file may lose a name, as in the panel.
    private static bool Succeeds(CertificateChain chain, CertificateChain old, bool isSameFile) =>
        chain.IsSelfSigned == old.IsSelfSigned && (chain.Covers(old.Names) || (isSameFile && chain.Names.Intersect(old.Names).Any()));

    private static string IndentAt(string text, int position) =>
        string.Concat(text.Skip(text.LastIndexOf('\n', position) + 1).TakeWhile(sign => sign is ' ' or '\t'));

    private static JsonElement Field(JsonElement owner, string name) =>
        owner.ValueKind is JsonValueKind.Object
            ? owner
                .EnumerateObject()
                .Where(field => field.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
                .Select(field => field.Value)
                .FirstOrDefault()
            : default;

    private static IEnumerable<JsonElement> Items(JsonElement list) =>
        list.ValueKind is JsonValueKind.Array ? list.EnumerateArray().Where(item => item.ValueKind is JsonValueKind.Object) : [];
}
