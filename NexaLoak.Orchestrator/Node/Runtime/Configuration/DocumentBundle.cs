using System.Text.Json;
using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Configuration;

/// <summary>A document of an operator's, with the texts of the files that it names: so every server that votes has them too.</summary>
/// <param name="Document">The document as he wrote it, so that messages name its lines.</param>
/// <param name="Files">The texts by the names that the document uses.</param>
internal sealed record DocumentBundle(string Document, IReadOnlyDictionary<string, string> Files)
{
    /// <summary>Reads what <see cref="ToString"/> made.</summary>
    /// <exception cref="OperatorException">It is something else.</exception>
    public static DocumentBundle Parse(string text)
    {
        try
        {
            JsonElement root = JsonElement.Parse(text);
            return new DocumentBundle(
                root.GetProperty("document").GetString() ?? "",
                root.GetProperty("files").EnumerateObject().ToDictionary(file => file.Name, file => file.Value.GetString() ?? "", StringComparer.Ordinal));
        }
        catch (Exception error) when (error is JsonException or KeyNotFoundException or InvalidOperationException or ArgumentException)
        {
            throw new OperatorException(
                "The upload lacks the files that the config refers to. Set the config with its nexaloak command, which includes them.",
                error);
        }
    }

    /// <summary>One text for both.</summary>
    public override string ToString()
    {
        var files = new JsonObject();
        foreach ((string name, string content) in Files)
        {
            files[name] = content;
        }

        return new JsonObject { ["document"] = Document, ["files"] = files }.ToJsonString();
    }
}
