namespace NexaLoak.Tests.Acceptance;

// Only TestScriptTests still uses these two. Other tests call ProgramRun.RunCommandAsync.
internal static class HostProcess
{
    public static async Task<CommandResult> RunAsync(string[] command)
    {
        ProgramResult result = await ProgramRun.RunCommandAsync(command);
        return new CommandResult(result.ExitCode, result.Text, result.ErrorText);
    }
}

internal sealed record CommandResult(int ExitCode, string Output, string Error);
