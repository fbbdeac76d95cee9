namespace NexaLoak.Tests.Packaging.Debian;

/// <summary>The Debian package, made by the repository's own scripts around any program.</summary>
internal static class DebianPackage
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    /// <summary>Folder of the scripts, units and control files.</summary>
    public static string Sources => Path.Combine(Repository.Root, "NexaLoak.Orchestrator", "Packaging");

    /// <summary>Ignores the test where there is no <c>dpkg</c>.</summary>
    public static void Require() => Prerequisites.Program("dpkg-deb");

    /// <summary>Makes a package.</summary>
    /// <returns>Its path.</returns>
    public static async Task<string> MakeAsync(string folder, string version)
    {
        string program = Path.Combine(folder, "program");
        await File.WriteAllTextAsync(program, "#!/bin/sh\n");
        string notices = Path.Combine(folder, "notices");
        await File.WriteAllTextAsync(notices, "notices\n");
        string package = Path.Combine(folder, $"nexaloak_{version}.deb");
        await RunAsync(Path.Combine(Sources, "make-deb"), "amd64", program, version, package, notices);
        return package;
    }

    /// <summary>Runs a program that must succeed.</summary>
    /// <returns>What it printed.</returns>
    public static async Task<string> RunAsync(params string[] command) => (await ProgramRun.CheckAsync(command)).TrimEnd('\n');
}
