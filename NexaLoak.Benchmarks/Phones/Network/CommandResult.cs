using System.Diagnostics;
using NexaLoak.Orchestrator.Demo;

namespace NexaLoak.Benchmarks.Phones.Network;

/// <summary>How a program ended, and all that it wrote.</summary>
internal sealed record CommandResult(string Command, int ExitCode, string Output, string Errors)
{
    public bool IsSuccess => ExitCode == 0;

    /// <summary>Runs a program, and kills it after five minutes.</summary>
    public static async Task<CommandResult> OfAsync(params string[] command)
    {
        using Process process = Start(["timeout", "--verbose", "--signal=KILL", "5m", .. command]);
        process.StandardInput.Close();
        string[] texts = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        return new CommandResult(string.Join(' ', command), process.ExitCode, texts[0], texts[1]);
    }

    /// <summary>Starts a program with redirected streams, and without this machine's proxies and NexaLoak settings.</summary>
    public static Process Start(params string[] command)
    {
        var start = new ProcessStartInfo(command[0], command[1..])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (string name in start.Environment.Keys.Where(name => !name.StartsWith("DOTNET_", StringComparison.Ordinal)).ToArray())
        {
            start.Environment.Remove(name);
        }

        start.Environment["PATH"] = $"{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin:/sbin";
        return Process.Start(start)!;
    }

    /// <summary>Returns the output.</summary>
    /// <exception cref="DemoException">The program has failed.</exception>
    public string Require() => IsSuccess ? Output : throw new DemoException($"{Command} exited with {ExitCode}: {Output}{Errors}");
}
