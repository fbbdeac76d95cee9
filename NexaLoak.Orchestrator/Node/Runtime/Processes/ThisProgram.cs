namespace NexaLoak.Orchestrator.Processes;

/// <summary>How to start this program as another process.</summary>
internal static class ThisProgram
{
    /// <summary>The file name of its assembly, unless it is a native build.</summary>
    public const string Assembly = "nexaloak.dll";

    /// <summary>The executable itself, or the .NET host and the assembly if it was started that way.</summary>
    public static IReadOnlyList<string> Command { get; } = Find();

    private static string[] Find()
    {
        string host = Environment.ProcessPath ?? "dotnet";
        return Path.GetFileNameWithoutExtension(host) == "dotnet" ? [host, Path.Combine(AppContext.BaseDirectory, Assembly)] : [host];
    }
}
