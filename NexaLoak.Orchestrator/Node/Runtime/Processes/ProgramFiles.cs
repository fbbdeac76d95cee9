using System.Text.Json;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Processes;

/// <summary>What a program needs of the node's files. In the data plane, it gets nothing else. All paths are absolute.</summary>
/// <param name="Config">Its config, which names the other paths.</param>
internal sealed partial record ProgramFiles(string Config)
{
    /// <summary>Files and directories without secrets, which it reads or runs where they are.</summary>
    public string[] Readable { get; init; } = [];

    /// <summary>Keys and the like, of which it gets copies. For a directory, it gets the one that has the copies of its files.</summary>
    public string[] Copied { get; init; } = [];

    /// <summary>The logs that it writes.</summary>
    public string[] Logs { get; init; } = [];

    /// <summary>The Unix sockets that it creates.</summary>
    public string[] OwnSockets { get; init; } = [];

    /// <summary>Those that it uses, and that another program in the data plane creates.</summary>
    public string[] PeerSockets { get; init; } = [];

    /// <summary>Those that it uses, and that a process outside creates.</summary>
    public string[] OutsideSockets { get; init; } = [];

    /// <summary>Reads what <see cref="ToJson"/> wrote.</summary>
    public static ProgramFiles Parse(string json) => JsonSerializer.Deserialize(json, FilesJson.Default.ProgramFiles)!;

    public string ToJson() => JsonSerializer.Serialize(this, FilesJson.Default.ProgramFiles);

    [JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
    [JsonSerializable(typeof(ProgramFiles))]
    private sealed partial class FilesJson : JsonSerializerContext;
}
