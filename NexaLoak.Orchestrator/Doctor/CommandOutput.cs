using System.ComponentModel;
using System.Diagnostics;

namespace NexaLoak.Orchestrator.Doctor;

/// <summary>Runs a system tool for its complete, untranslated output.</summary>
internal static class CommandOutput
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>Where a tool is installed; <c>null</c> if it is not. The sbin directories are missing from many a user's PATH.</summary>
    public static string? Locate(string name) =>
        $"{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin:/sbin"
            .Split(':')
            .Where(Path.IsPathRooted)
            .Select(directory => Path.Combine(directory, name))
            .FirstOrDefault(File.Exists);

    /// <summary>The standard output of a program.</summary>
    /// <exception cref="OperatorException">It can't be started, fails, or does not end.</exception>
    public static async Task<string> ReadAsync(string program, IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        string command = $"'{Path.GetFileName(program)} {string.Join(' ', arguments)}'";
        using var process = new Process();
        process.StartInfo = new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        process.StartInfo.Environment["LC_ALL"] = process.StartInfo.Environment["LANGUAGE"] = "C";
        try
        {
            process.Start();
            Task<string> output = process.StandardOutput.ReadToEndAsync(cancellationToken);
            Task<string> errors = process.StandardError.ReadToEndAsync(cancellationToken);
            await Task.WhenAll(output, errors, process.WaitForExitAsync(cancellationToken)).WaitAsync(Timeout, cancellationToken);
            return process.ExitCode == 0 ? await output : throw new OperatorException($"{command} failed: {(await errors).Trim()}");
        }
        catch (Win32Exception error)
        {
            throw new OperatorException($"{command} can't be started: {error.Message}", error);
        }
        catch (TimeoutException error)
        {
            process.Kill();
            throw new OperatorException($"{command} did not end within {Timeout.TotalSeconds:0} s.", error);
        }
    }
}
