using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>The operator's part of the services' configuration: a text, known to be JSON that <see cref="DocumentRules"/> lets pass.</summary>
internal sealed record OperatorDocument
{
    /// <summary>What V2Ray and Xray take besides JSON, once <see cref="HashComments"/> are gone.</summary>
    public static readonly JsonDocumentOptions Syntax = new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };

    /// <summary>V2Ray and Xray ignore the case of keys.</summary>
    public static readonly JsonNodeOptions Keys = new() { PropertyNameCaseInsensitive = true };

    // Each inbound's link depends on all other inbounds, so the cost of a subscription grows with the square of their number.
    private const int MaxInbounds = 100;

    private readonly JsonElement _root;

    private OperatorDocument(JsonElement root) => _root = root;

    /// <summary>What it needs besides its text.</summary>
    public ConfigInputs Inputs { get; init; } = VpnDocument.None.Inputs;

    /// <summary>The name of each placeholder in its values. Comments do not count.</summary>
    public IEnumerable<string> PlaceholderNames => Placeholders.In(JsonObject.Create(_root, Keys)!.ToJsonString());

    /// <summary>Reads a text.</summary>
    /// <param name="text">The document.</param>
    /// <param name="source">What it is called in messages: the file's path.</param>
    /// <exception cref="OperatorException">It can't be used; the message says where and why.</exception>
    public static OperatorDocument Parse(string text, string source)
    {
        if (Encoding.UTF8.GetByteCount(text) > VpnDocument.MaxBytes)
        {
            throw new OperatorException(
                $"{source} has more than {VpnDocument.MaxBytes >> 10} KiB, the limit for a VPN config. Shorten it.");
        }

        try
        {
            byte[] json = Encoding.UTF8.GetBytes(HashComments.Blank(text));
            JsonElement root = JsonElement.Parse(json, Syntax);
            new DocumentRules(source, text, new JsonLines(json)).Check(root);
            return new OperatorDocument(root);
        }
        catch (JsonException error)
        {
            throw new OperatorException(
                Message.Of("config_syntax", $"{source} line {error.LineNumber + 1:line}: {Explain(text, error):error}"), error);
        }
    }

    /// <summary>Like <see cref="Parse"/>, with a limit that a config which the fleet has already stored need not meet.</summary>
    public static OperatorDocument ParseNew(string text, string source)
    {
        OperatorDocument document = Parse(text, source);
        int count = document.ToJson().Inbounds.Count();
        return count <= MaxInbounds
            ? document
            : throw new OperatorException(
                $"{source} has {count} inbounds, and the limit is {MaxInbounds}. Remove some: one inbound can serve all users.");
    }

    /// <summary>A copy to work on, in which keys are found in capital and small letters, and have no aliases.</summary>
    public JsonObject ToJson()
    {
        JsonObject root = JsonObject.Create(_root, Keys)!;
        InboundAliases.Resolve(root);
        return root;
    }

    /// <summary>The same with values in place of its placeholders.</summary>
    /// <param name="names">The fleet's names, the main one first.</param>
    /// <param name="value">Gives the value of each other placeholder.</param>
    public JsonObject Fill(IReadOnlyList<string> names, Func<string, string> value)
    {
        JsonObject root = ToJson();
        Placeholders.ExpandServerNames(root, names);
        Placeholders.Fill(root, name => name == Placeholders.Domain ? names[0] : value(name));
        return root;
    }

    /// <summary>Whether a value has the placeholder. Comments do not count.</summary>
    public bool Uses(string placeholder) => PlaceholderNames.Contains(placeholder);

    /// <summary>A copy in which some placeholders that are whole values are filled in.</summary>
    public OperatorDocument With(IEnumerable<KeyValuePair<string, string>> values)
    {
        var json = new StringBuilder(ToJson().ToJsonString());
        foreach ((string placeholder, string value) in values)
        {
            json.Replace($"${{{placeholder}}}", JsonEncodedText.Encode(value).Value);
        }

        return new OperatorDocument(JsonElement.Parse(json.ToString())) { Inputs = Inputs };
    }

    private static string Explain(string text, JsonException error)
    {
        string begin = text.TrimStart();
        if (begin.Length == 0)
        {
            return "the file is empty. Write a V2Ray or Xray configuration into it, or use 'nexaloak vpn preset'.";
        }

        // Other formats that Xray takes begin with a word.
        if (begin[0] is not '{' && (char.IsAsciiLetter(begin[0]) || begin[0] is '[' or '-' or '#'))
        {
            return "this is not JSON; YAML and TOML are not supported. Convert the file to JSON first.";
        }

        return $"the text is not JSON: {error.Reason()} Correct it.";
    }
}
