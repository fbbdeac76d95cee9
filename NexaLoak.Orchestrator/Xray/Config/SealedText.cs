using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Vpn;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>
/// A VPN config whose private values are replaced with <c>${sealed:ID}</c>. Comments and line numbers stay. An ID depends on the value and
/// on its setting, so that nobody can read a value by moving its placeholder to a setting that links show.
/// </summary>
internal sealed class SealedText
{
    private const int IdDigits = 16;

    private readonly List<(string Setting, string Id, string? Value)> _found = [];

    /// <param name="text">The config. One that is malformed or too long stays as it is, for the parser to report.</param>
    /// <param name="includesOutbounds">Whether the credentials of outbounds are sealed as well as private keys.</param>
    public SealedText(string text, bool includesOutbounds = true)
    {
        byte[] json = Encoding.UTF8.GetBytes(HashComments.Blank(text));
        var result = new StringBuilder();
        (int bytes, int chars) = (0, 0);
        foreach (
            (string setting, string value, int start, int end) in json.Length > VpnDocument.MaxBytes ? [] : Scan(json, includesOutbounds)
        )
        {
            if (Placeholders.Whole(value) is var name && Placeholders.IsSealed(name))
            {
                _found.Add((setting, name, null));
            }
            else if (value is not ("" or "none") && !Placeholders.In(value).Any())
            {
                _found.Add((setting, IdOf(setting, value), value));
                result.Append(text, chars, Encoding.UTF8.GetCharCount(json, bytes, start - bytes)).Append("\"${" + _found[^1].Id + "}\"");
                (bytes, chars) = (end, chars + Encoding.UTF8.GetCharCount(json, bytes, end - bytes));
            }
        }

        Text = result.Append(text.AsSpan(chars)).ToString();
    }

    /// <summary>The config without its private values.</summary>
    public string Text { get; }

    /// <summary>The name of the secret for some values; empty for none.</summary>
    public static string SecretNameOf(IReadOnlyDictionary<string, string> values) =>
        values.Count == 0 ? "" : SecretNames.VpnValuesPrefix + Digest(string.Concat(values.Keys.Order(StringComparer.Ordinal)));

    /// <summary>All values of the config, by the names of their placeholders.</summary>
    /// <param name="parsed"><see cref="Text"/>, parsed.</param>
    /// <param name="findStored">Finds a value that was sealed earlier.</param>
    /// <exception cref="OperatorException">A placeholder is unknown, or was moved.</exception>
    public Dictionary<string, string> Resolve(OperatorDocument parsed, Func<string, string?> findStored)
    {
        const string Moved = "A ${sealed:ID} works only as the whole value of the setting that it came from. Write the value itself.";
        if (parsed.PlaceholderNames.Count(Placeholders.IsSealed) != _found.Count)
        {
            throw OperatorException.Invalid(Moved);
        }

        Dictionary<string, string> values = [];
        foreach ((string setting, string id, string? given) in _found)
        {
            string value = given
                ?? findStored(id)
                ?? throw OperatorException.Invalid(
                    $"{setting}: the fleet does not have this sealed value. It keeps only those of its current and its previous VPN "
                        + "config. Write the value itself."
                );
            values[id] = IdOf(setting, value) == id ? value : throw OperatorException.Invalid($"{setting}: {Moved}");
        }

        return values;
    }

    private static string IdOf(string setting, string value) =>
        Placeholders.SealedPrefix + Digest($"{setting.ToLowerInvariant()}\n{value}");

    private static string Digest(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..IdDigits];

    private static List<(string Setting, string Value, int Start, int End)> Scan(byte[] json, bool includesOutbounds)
    {
        List<(string, string, int, int)> strings = [];
        var reader = new Utf8JsonReader(json, new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true });
        try
        {
            _ = new JsonLines(json);
            reader.Read();
            Visit(ref reader, "$", isPrivate: false);
            return strings;
        }
        catch (JsonException)
        {
            return [];
        }

        void Visit(ref Utf8JsonReader reader, string path, bool isPrivate)
        {
            JsonTokenType type = reader.TokenType;
            if (type is JsonTokenType.String && isPrivate)
            {
                strings.Add((path, reader.GetString()!, (int)reader.TokenStartIndex, (int)reader.BytesConsumed));
            }

            while (type is JsonTokenType.StartArray && reader.Read() && reader.TokenType is not JsonTokenType.EndArray)
            {
                Visit(ref reader, $"{path}[]", isPrivate);
            }

            while (type is JsonTokenType.StartObject && reader.Read() && reader.TokenType is not JsonTokenType.EndObject)
            {
                string name = reader.GetString()!;
                bool holdsSecret = PrivateValues.IsKey(name, path) || (includesOutbounds && PrivateValues.IsOutboundCredential(name, path));
                reader.Read();
                Visit(ref reader, $"{path}.{name}", holdsSecret);
            }
        }
    }
}
