using NexaLoak.Orchestrator.Fleet;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;

namespace NexaLoak.Orchestrator.Compatibility.EtherGuard;

/// <summary>Reads YAML, and JSON, which is YAML too. Keys are found in any case, with or without blanks.</summary>
internal static class YamlText
{
    private const int MaxDepth = 32;

    /// <summary>The document's keys and values.</summary>
    /// <param name="text">The text.</param>
    /// <param name="remedy">What to write instead when there are none.</param>
    /// <exception cref="OperatorException">It is no YAML, or has no keys.</exception>
    public static YamlMappingNode Read(string text, string remedy)
    {
        var yaml = new YamlStream();
        try
        {
            text = text.Replace("\t", "    ", StringComparison.Ordinal);
            CheckShape(text);
            using var reader = new StringReader(text);
            yaml.Load(reader);
        }
        catch (YamlException error)
        {
            throw new OperatorException(
                $"Line {error.Start.Line} is not valid YAML: {FleetRules.ToText(error.Message).TrimEnd('.')}. {remedy}.", error);
        }
        catch (Exception error) when (error is InvalidOperationException or ArgumentException or FormatException or OverflowException)
        {
            // YamlDotNet reports some syntax errors with these, and without a line.
            throw new OperatorException($"The text is not valid YAML. {remedy}.", error);
        }

        return yaml.Documents is [{ RootNode: YamlMappingNode root }, ..]
            ? root
            : throw new OperatorException($"The text is not a YAML mapping of keys to values. {remedy}.");
    }

    /// <summary>The value of a key; <c>null</c> for none.</summary>
    public static YamlNode? Find(this YamlMappingNode node, string key) => node.Children.FirstOrDefault(child => Normalize(child.Key.Text()) == Normalize(key)).Value;

    /// <summary>A single value's text; empty for none.</summary>
    public static string Text(this YamlNode? node) => (node as YamlScalarNode)?.Value?.Trim() ?? "";

    // YamlDotNet loads nodes and hashes keys recursively. Deep nesting, or a key that contains itself, would overflow the stack.
    private static void CheckShape(string text)
    {
        using var reader = new StringReader(text);
        var parser = new Parser(reader);

        // For each open collection: whether it is a mapping, and whether its next node is a key.
        bool[] isMapping = new bool[MaxDepth + 1];
        bool[] isKeyNext = new bool[MaxDepth + 1];
        for (int depth = 0; parser.MoveNext();)
        {
            ParsingEvent next = parser.Current!;
            if (next is MappingEnd or SequenceEnd)
            {
                depth = Math.Max(0, depth - 1);
            }
            else if (next is NodeEvent or AnchorAlias)
            {
                if (next is not YamlDotNet.Core.Events.Scalar && (isKeyNext[depth] || depth == MaxDepth))
                {
                    string reason = isKeyNext[depth] ? "a key must be plain text" : $"it is nested more than {MaxDepth} levels deep";
                    throw new YamlException(next.Start, next.End, reason);
                }

                isKeyNext[depth] = isMapping[depth] && !isKeyNext[depth];
                if (next is MappingStart or SequenceStart)
                {
                    depth++;
                    isMapping[depth] = isKeyNext[depth] = next is MappingStart;
                }
            }
        }
    }

    private static string Normalize(string key) => string.Concat(key.Where(char.IsLetterOrDigit)).ToUpperInvariant();
}
