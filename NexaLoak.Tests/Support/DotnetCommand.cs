namespace NexaLoak.Tests.Support;

/// <summary>The SDK's own command, which leaves no server of its own behind.</summary>
internal static class DotnetCommand
{
    /// <summary>Runs <c>dotnet</c> in a folder and returns all that it printed. A failure fails the test.</summary>
    public static async Task<string> RunAsync(string folder, params string[] arguments)
    {
        // NUGET_PACKAGES would win over the folder that a nuget.config names.
        string[] environment =
            ["-u", "NUGET_PACKAGES", "MSBUILDDISABLENODEREUSE=1", "DOTNET_CLI_USE_MSBUILD_SERVER=0", "DOTNET_CLI_TELEMETRY_OPTOUT=1"];
        ProgramResult result = await ProgramRun.RunCommandAsync(
            ["-C", folder, .. environment, "dotnet", .. arguments], limit: TimeSpan.FromMinutes(30));
        return result.Require($"dotnet {string.Join(' ', arguments)}") + result.ErrorText;
    }
}
