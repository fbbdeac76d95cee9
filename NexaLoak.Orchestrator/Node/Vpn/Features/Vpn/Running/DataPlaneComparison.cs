using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>
/// Compares the data plane of a new package with the running one. A test that fails in both is not held against either, because an
/// operator's drop-in may forbid what this server does not need.
/// </summary>
internal static class DataPlaneComparison
{
    private const string Program = "test";

    /// <summary>Whether only the installed data plane works, so that it should replace the running one.</summary>
    /// <param name="running">The data plane that has the users' connections.</param>
    /// <param name="installed">An empty instance of the one that the next reboot starts.</param>
    /// <param name="probe">The command of <see cref="SandboxProbe"/>.</param>
    /// <param name="directories">Where the engine's config may be.</param>
    /// <exception cref="OperatorException">Only the running data plane works.</exception>
    public static async Task<bool> NeedsRestartAsync(
        DataPlaneClient running,
        DataPlaneClient installed,
        IReadOnlyList<string> probe,
        IEnumerable<string> directories
    )
    {
        await RequireAsync(["/bin/true"], _ => "does not start: see journalctl -u nexaloak-data-plane-test");
        if (await RequireAsync(probe, error => $"is faulty: {error}") && await FindErrorAsync(running, probe) is not null)
        {
            return true;
        }

        DataPlaneReply run = await running.DescribeAsync(DataPlaneClient.Engine);
        string? file = directories.Select(directory => Path.Combine(directory, DataPlaneHost.FileName)).FirstOrDefault(File.Exists);
        if (file is not null && DataPlaneHost.ParseLabel(run.Label) is (_, var engine))
        {
            ProgramFiles files = EngineNeeds.OfTest(engine.Test(file), file);
            await RequireAsync(engine.Test(file), error => $"cannot run {engine.Name}: {ConfigFile.HideSecrets(error, file)}", files);
        }

        return false;

        async Task<bool> RequireAsync(IReadOnlyList<string> command, Func<string, string> describe, ProgramFiles? files = null)
        {
            string? error = await FindErrorAsync(installed, command, files);
            return error is not null && await FindErrorAsync(running, command, files) is null
                ? throw new OperatorException($"The new data plane {describe(error)}")
                : error is null;
        }
    }

    private static async Task<string?> FindErrorAsync(DataPlaneClient dataPlane, IReadOnlyList<string> command, ProgramFiles? files = null)
    {
        try
        {
            ProgramOutcome outcome = await dataPlane.RunAsync(Program, command, files, CancellationToken.None);
            return outcome.IsSuccess ? null : outcome.LastLine.Split("nexaloak: ", 2)[^1];
        }
        catch (Exception error) when (error is OperatorException or IOException or UnauthorizedAccessException)
        {
            return error.Message;
        }
    }
}
