using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>Edits certificates in the text of a VPN config. All other text stays, with its comments.</summary>
internal static class CertificateText
{
    /// <summary>Replaces each item of an inbound's <c>certificates</c> for which a function returns another.</summary>
    public static string Replace(string config, Func<JsonObject, JsonObject?> replace)
    {
        byte[] json = Encoding.UTF8.GetBytes(HashComments.Blank(config));
        using var document = JsonDocument.Parse(json, OperatorDocument.Syntax);
        IEnumerable<JsonElement> items =
            from inbound in Items(Field(document.RootElement, "inbounds"))
            from item in Items(Field(Field(Field(inbound, "streamSettings"), "tlsSettings"), "certificates"))
            select item;
        var text = new StringBuilder(config);
        foreach (JsonElement element in items.Reverse())
        {
            if (replace(JsonObject.Create(element, OperatorDocument.Keys)!) is { } item)
            {
                ReadOnlySpan<byte> raw = JsonMarshal.GetRawUtf8Value(element);
                json.AsSpan().Overlaps(raw, out int offset);
                int start = Encoding.UTF8.GetCharCount(json, 0, offset);
                string written = item.ToJsonString(ReadableJson.Options).ReplaceLineEndings($"\n{IndentAt(config, start)}");
                text.Remove(start, Encoding.UTF8.GetCharCount(raw)).Insert(start, written);
            }
        }

        return text.ToString();
    }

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
