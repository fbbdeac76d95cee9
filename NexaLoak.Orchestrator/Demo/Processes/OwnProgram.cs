using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Demo.Processes;

/// <summary>How to start this very program once more.</summary>
internal static class OwnProgram
{
    private const string Assembly = ThisProgram.Assembly;

    /// <summary>
    /// The program and its first arguments: the executable itself, or the .NET host and the assembly when it was started that way.
    /// A benchmark may set another build.
    /// </summary>
    public static IReadOnlyList<string> Command { get; set; } = ThisProgram.Command;

    /// <summary>How to start another build of this program.</summary>
    /// <param name="folder">Folder of the build.</param>
    /// <exception cref="OperatorException">There is none.</exception>
    public static IReadOnlyList<string> In(string folder)
    {
        string assembly = Path.Combine(Path.GetFullPath(folder), Assembly);
        string program = Path.ChangeExtension(assembly, null);
        return File.Exists(assembly) ? ["dotnet", assembly]
            : File.Exists(program) ? [RequireExecutable(program)]
            : throw new OperatorException(
                $"{folder} has no build of nexaloak. Specify a directory with the nexaloak binary, or with {Assembly}.");
    }

    /// <summary>Makes a copy of this program that <see cref="In"/> finds.</summary>
    /// <param name="folder">A new folder.</param>
    public static void CopyTo(string folder)
    {
        Directory.CreateDirectory(folder);
        if (!File.Exists(Path.Combine(AppContext.BaseDirectory, Assembly)))
        {
            // A single file, whatever its name is. Beside it may lie anything.
            File.Copy(Command[0], Path.Combine(folder, Path.GetFileNameWithoutExtension(Assembly)));
            return;
        }

        foreach (string file in Directory.EnumerateFiles(AppContext.BaseDirectory, "*", SearchOption.AllDirectories))
        {
            string target = Path.Combine(folder, Path.GetRelativePath(AppContext.BaseDirectory, file));
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(file, target);
        }
    }

    private static string RequireExecutable(string program) =>
        OperatingSystem.IsWindows() || File.GetUnixFileMode(program).HasFlag(UnixFileMode.UserExecute)
            ? program
            : throw new OperatorException($"{program} is not executable. Run: chmod +x {program}");
}
