using System.ComponentModel;

namespace NexaLoak.Orchestrator.Remote;

/// <summary>Asks the operator for a secret as the SSH client does: on the terminal, or through the program in <c>SSH_ASKPASS</c>.</summary>
internal static class SecretPrompt
{
    private const string Terminal = "/dev/tty";

    // The terminal is opened by name, because standard input may be a file that the command reads.
    private const string ReadWithoutEcho = """
        exec </dev/tty 2>/dev/tty
        saved=$(stty -g)
        trap 'stty "$saved"; echo >&2' EXIT
        trap 'exit 1' HUP INT TERM
        stty -echo icanon icrnl
        printf %s "$1" >&2
        IFS= read -r secret && printf '%s\n' "$secret"
        """;

    /// <summary>Whether this process has a controlling terminal.</summary>
    public static bool HasTerminal { get; } = CanOpenTerminal();

    /// <summary>Keeps this process from asking, as during tab completion.</summary>
    public static bool IsForbidden { get; set; }

    /// <summary>Whether the operator can be asked at all.</summary>
    public static bool IsAvailable => !IsForbidden && (HasTerminal || AskPass is not null);

    /// <summary>Whether prompts go to the program in <c>SSH_ASKPASS</c>.</summary>
    public static bool UsesAskPass => AskPass is not null && (!HasTerminal || AskPassMode is "force" or "prefer");

    private static string? AskPassMode => Environment.GetEnvironmentVariable("SSH_ASKPASS_REQUIRE");

    private static string? AskPass =>
        AskPassMode is not "never" && Environment.GetEnvironmentVariable("SSH_ASKPASS") is { Length: > 0 } program ? program : null;

    /// <summary>Returns the answer, or <c>null</c> if the operator gave none or cannot be asked.</summary>
    /// <exception cref="OperatorException">The program in <c>SSH_ASKPASS</c> cannot be started.</exception>
    public static async Task<string?> ReadAsync(string prompt, CancellationToken cancellationToken)
    {
        if (!IsAvailable)
        {
            return null;
        }

        try
        {
            await using var asker = new PipedProcess(UsesAskPass ? [AskPass!, prompt] : ["/bin/sh", "-c", ReadWithoutEcho, "sh", prompt]);
            SshResult answer = await asker.FinishAsync([], cancellationToken);
            return answer.ExitCode == 0 && answer.Output.Split('\r', '\n')[0] is { Length: > 0 } secret ? secret : null;
        }
        catch (Win32Exception error) when (UsesAskPass)
        {
            throw new OperatorException($"Cannot run {AskPass}. Set SSH_ASKPASS to an executable program, or unset it.", error);
        }
    }

    private static bool CanOpenTerminal()
    {
        try
        {
            File.OpenHandle(Terminal, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite).Dispose();
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
