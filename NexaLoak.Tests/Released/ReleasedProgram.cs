namespace NexaLoak.Tests.Released;

/// <summary>Builds a released <c>nexaloak</c> from the git history, once per machine.</summary>
internal static class ReleasedProgram
{
    private const int MissingCommit = 77;

    /// <summary>Returns the directory of the build. Skips the test in a clone that lacks the commit.</summary>
    public static async Task<string> BuildAsync(string version, params string[] options)
    {
        string script = Path.Combine(ReleasedVersions.Root, "build-program");
        ProgramResult built = await ProgramRun.RunCommandAsync([script, version, .. options], limit: TimeSpan.FromMinutes(20));
        Prerequisites.Require(built.ExitCode != MissingCommit, "git-history", $"This clone lacks commit {version}.");
        return built.Require($"building {version}").Trim();
    }
}
