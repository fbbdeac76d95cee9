using System.Runtime.InteropServices;
using Raft.Jepsen.Processes;

namespace Raft.Jepsen.Running.Processes;

/// <summary>How to start this very program as a node.</summary>
internal static class NodeProgram
{
    /// <summary>The directory beside the program in which a build with <c>PrecompileNodes</c> puts its ReadyToRun images.</summary>
    public const string AheadFolder = "ahead";

    /// <summary>The program and its first arguments: compiled ahead of time where the build has done that, since a node that need not compile itself serves sooner.</summary>
    public static IReadOnlyList<string> Command { get; } = Find();

    private static IReadOnlyList<string> Find()
    {
        string program = typeof(NodeProgram).Assembly.Location;
        string ahead = Path.Combine(Path.GetDirectoryName(program)!, AheadFolder, Path.GetFileName(program));
        if (!File.Exists(ahead))
        {
            return OwnProgram.Command;
        }

        string host = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", "..", "dotnet"));
        return [host, "exec", "--runtimeconfig", Path.ChangeExtension(program, "runtimeconfig.json"), ahead];
    }
}
