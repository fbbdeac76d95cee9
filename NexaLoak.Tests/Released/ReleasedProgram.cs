using NexaLoak.Tests.Orchestrator;
using NUnit.Framework;

namespace NexaLoak.Tests.Released;

/// <summary>Builds a released <c>nexaloak</c> from the git history, once per clone. For tests that are not parallelizable.</summary>
internal static class ReleasedProgram
{
    /// <summary>Returns the directory of the build. Skips the test in a clone that lacks the commit.</summary>
    public static async Task<string> BuildAsync(string version)
    {
        string cache = Path.Combine(Repository.Root, "NexaLoak.Tests", "obj", "released", version);
        if (Directory.Exists(cache))
        {
            return cache;
        }

        string source = Directory.CreateTempSubdirectory("released-build-").FullName;
        try
        {
            using ProgramRun archive = ProgramRun.StartCommand(
                "sh", "-c", """git -C "$0" archive "$1" | tar -x -C "$2" """, Repository.Root, version, source);
            ProgramResult unpacked = await archive.WaitAsync(Eventually.Limit);
            string project = Path.Combine(source, "NexaLoak.Orchestrator");
            Prerequisites.Require(Directory.Exists(project), "git-history", $"{version}: {string.Concat(unpacked.Errors)}");

            // An interrupted build must not count as cached, and advisories published since the release must not fail it.
            string partial = $"{cache}.partial";
            using ProgramRun build = ProgramRun.StartCommand(
                "dotnet", "build", project, "-c", "Release", "-v", "quiet", "-p:RunAnalyzers=false", "-p:NuGetAudit=false", "-o", partial);
            ProgramResult built = await build.WaitAsync(TimeSpan.FromMinutes(10));
            Assert.That(built.ExitCode, Is.Zero, string.Join('\n', built.Output));
            Directory.Move(partial, cache);
            return cache;
        }
        finally
        {
            Directory.Delete(source, recursive: true);
        }
    }
}
