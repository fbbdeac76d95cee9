using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace NexaLoak.Orchestrator.Configuration;

/// <summary>The text of one configuration file, and the way its errors are worded: file, line, JSON path, cause and remedy.</summary>
internal sealed class ConfigurationSource
{
    private readonly JsonLines _lines;

    private ConfigurationSource(string file, JsonElement root, JsonLines lines)
    {
        File = file;
        Root = root;
        _lines = lines;
    }

    /// <summary>Absolute path of the file.</summary>
    public string File { get; }

    /// <summary>Folder that relative paths in the file start from.</summary>
    public string Folder => Path.GetDirectoryName(File)!;

    /// <summary>The whole document.</summary>
    public JsonElement Root { get; }

    /// <summary>A copy of a stored document to change, without its comments; an empty object for none.</summary>
    /// <exception cref="OperatorException">It is not JSON.</exception>
    public static JsonObject Edit(string name, string? text) =>
        text is null ? [] : JsonObject.Create(Parse(name, text, "Replace it.").Root)!;

    /// <summary>Reads a file, or the one with the usual name in a folder.</summary>
    /// <exception cref="OperatorException">The file can't be read, or is not JSON.</exception>
    public static ConfigurationSource Read(string file)
    {
        string path = Path.GetFullPath(file);
        path = Directory.Exists(path) ? Path.Combine(path, FleetFolder.ConfigurationFile) : path;
        try
        {
            string text = TextFile.Decode(System.IO.File.ReadAllBytes(path));
            return string.IsNullOrWhiteSpace(text)
                ? throw new OperatorException(
                    $"{path} line 1: the file is empty. Copy it to this server again, or create a new one with 'nexaloak node init'.")
                : Parse(path, text, "Correct it, or create a new one with 'nexaloak node init'.");
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new OperatorException(
                $"{path}: there is no such configuration file. "
                    + $"Give the right path with --config, or write one with 'nexaloak node init'.", error);
        }
        catch (InvalidDataException error)
        {
            throw new OperatorException($"{path}: {error.Message}", error);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new OperatorException(
                $"{path}: the configuration can't be read: {error.Message} {PackageLayout.AccessRemedy(path)}", error);
        }
    }

    /// <summary>Reads a text.</summary>
    /// <param name="file">What errors call it, and where relative paths in it start from.</param>
    /// <param name="text">The text.</param>
    /// <param name="remedy">What to do when it is not JSON.</param>
    /// <exception cref="OperatorException">It is not JSON.</exception>
    public static ConfigurationSource Parse(string file, string text, string remedy)
    {
        byte[] json = Encoding.UTF8.GetBytes(text);
        var options = new JsonDocumentOptions
        {
            CommentHandling = JsonCommentHandling.Skip,
            AllowTrailingCommas = true,
            AllowDuplicateProperties = false,
        };
        try
        {
            var lines = new JsonLines(json);
            return new ConfigurationSource(file, JsonElement.Parse(json, options), lines);
        }
        catch (JsonException error)
        {
            throw new OperatorException($"{file} line {error.LineNumber + 1}: the text is not JSON: {error.Reason()} {remedy}", error);
        }
    }

    /// <summary>An error at one place of the file.</summary>
    public OperatorException Error(string jsonPath, string causeAndRemedy)
        => new($"{File} line {_lines.Find(jsonPath)}, {jsonPath}: {causeAndRemedy}");

    /// <summary>A path of the file, which counts from the file's own folder when it is relative.</summary>
    public string Resolve(string path) => Path.GetFullPath(path, Folder);
}
