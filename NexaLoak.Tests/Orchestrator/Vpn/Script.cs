using System.Runtime.Versioning;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>A small program that stands in for one that is not installed here, and remembers how it was called.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class Script : IDisposable
{
    /// <param name="body">Lines for the shell; <c>$calls</c> is the file of calls, and <c>$folder</c> one to keep things in.</param>
    public Script(string body)
    {
        File.WriteAllText(Program, $"""
            #!/bin/sh
            folder={Folder}
            echo "$*" >> "$folder/calls"
            {body}

            """);
        File.SetUnixFileMode(Program, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    public string Folder { get; } = Directory.CreateTempSubdirectory("nexaloak-script-").FullName;

    public string Program => Path.Combine(Folder, "program");

    public IReadOnlyList<string> Calls => File.Exists(Path.Combine(Folder, "calls")) ? File.ReadAllLines(Path.Combine(Folder, "calls")) : [];

    public void Dispose() => Directory.Delete(Folder, recursive: true);
}
