using System.Text.Json;

namespace Raft.Core.Node.Rules;

/// <summary>
/// What a node tells <c>raft-jepsen run</c> about a <see cref="Violation"/>. It is a file, so that it outlasts a kill of the node. The
/// tool and the program can have different versions, so the names in the file must stay.
/// </summary>
/// <param name="Node">The node that found it.</param>
/// <param name="Group">The name of the group; empty without groups.</param>
/// <param name="Index">The last log index that the state includes.</param>
/// <param name="IsExact">Whether the command at that index is the cause, and not a batch or a restore.</param>
/// <param name="Text">The violation, and then its circumstances on indented lines.</param>
internal sealed record ViolationReport(ulong Node, string Group, ulong Index, bool IsExact, string Text)
{
    /// <summary>The environment variable with the directory for the reports. Only the tool sets it.</summary>
    public const string DirectoryVariable = "RAFT_JEPSEN_REPORTS";

    /// <summary>The name of an empty file in that directory, which shows that a state machine has rules.</summary>
    public const string HasRulesFile = "has-rules";

    public const string Extension = ".json";

    public static ViolationReport Read(string path)
    {
        JsonElement report = JsonElement.Parse(File.ReadAllBytes(path));
        return new(
            report.GetProperty("node").GetUInt64(),
            report.GetProperty("group").GetString()!,
            report.GetProperty("index").GetUInt64(),
            report.GetProperty("isExact").GetBoolean(),
            report.GetProperty("text").GetString()!
        );
    }

    /// <summary>The file gets its extension only when it is complete.</summary>
    public void WriteTo(string directory)
    {
        string path = Path.Combine(directory, $"{Node}-{Path.GetFileNameWithoutExtension(Path.GetRandomFileName())}");
        using (FileStream file = File.Create(path))
        using (var json = new Utf8JsonWriter(file))
        {
            json.WriteStartObject();
            json.WriteNumber("node", Node);
            json.WriteString("group", Group);
            json.WriteNumber("index", Index);
            json.WriteBoolean("isExact", IsExact);
            json.WriteString("text", Text);
            json.WriteEndObject();
        }

        File.Move(path, path + Extension);
    }
}
