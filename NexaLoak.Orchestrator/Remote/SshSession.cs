using System.Text;

namespace NexaLoak.Orchestrator.Remote;

/// <summary>Root access to a server over one SSH login, or to this machine, directly or through sudo. Thread-safe.</summary>
internal sealed class SshSession : IAsyncDisposable, IDisposable
{
    private const int CommandNotFound = 127;
    private const int ConnectionFailed = 255;
    private const int PasswordAttempts = 3;

    // Standard input is: the sudo password, NUL, the script, NUL, the script's input. The first read discards the password if sudo
    // did not need it. A script that arrives incomplete is not run.
    private const string Shell = """bash -c 'read -r -d "" _ && IFS= read -r -d "" nexaloak_script && eval "$nexaloak_script"'""";

    private const string SudoWithoutPassword = "sudo -k -n -H";
    private const string SudoWithPassword = "sudo -k -S -H -p ''";

    // As after a login, a command has a clean environment, and outlives both Ctrl-C and this process.
    private static readonly string[] LocalShell =
    [
        "/usr/bin/env",
        "-i",
        "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
        "HOME=/root",
        "setsid",
        "--fork",
        "--wait",
        "sh",
        "-c",
    ];

    private static readonly SemaphoreSlim Prompts = new(1);

    private readonly SshConnection? _connection;
    private string _sudo = "";
    private string _passwordLine = "";

    private SshSession(SshTarget target, SshConnection? connection) => (Target, _connection) = (target, connection);

    /// <summary>The server.</summary>
    public SshTarget Target { get; }

    /// <inheritdoc cref="SshConnection.HostName"/>
    public string HostName => _connection?.HostName ?? Target.Host;

    private SshConnection Login => _connection ?? throw new InvalidOperationException("This machine has no SSH connection.");

    /// <summary>Logs in and checks for root access. Concurrent calls take turns if the operator can be prompted.</summary>
    /// <exception cref="OperatorException">The login failed, or the account cannot become root.</exception>
    public static async Task<SshSession> OpenAsync(SshTarget target, CancellationToken cancellationToken)
    {
        bool mayPrompt = SecretPrompt.IsAvailable;
        if (mayPrompt)
        {
            await Prompts.WaitAsync(cancellationToken);
        }

        SshConnection? connection = null;
        try
        {
            connection = target.IsLocal ? null : await SshConnection.OpenAsync(target, cancellationToken);
            var session = new SshSession(target, connection);
            if (!(connection?.IsRoot ?? Environment.IsPrivilegedProcess))
            {
                await session.SetUpSudoAsync(cancellationToken);
            }

            return session;
        }
        catch (Exception)
        {
            connection?.Dispose();
            throw;
        }
        finally
        {
            if (mayPrompt)
            {
                Prompts.Release();
            }
        }
    }

    /// <summary>
    /// Runs a Bash script as root in root's home directory, with <c>SSH_CONNECTION</c> set. The script appears on no command line.
    /// </summary>
    /// <param name="script">The script. It must not exit with 255, which means that the connection failed.</param>
    /// <param name="input">Its standard input; <c>null</c> for none.</param>
    /// <param name="cancellationToken">Stops waiting. The script may continue on the server.</param>
    /// <exception cref="OperatorException">The script did not start, or the connection was lost.</exception>
    public async Task<SshResult> RunAsRootAsync(string script, Stream? input, CancellationToken cancellationToken)
    {
        await using PipedProcess process = Start($"{_sudo} {Shell}");
        using var header = new MemoryStream(Frame($"echo {SshConnection.Marker}; {script}"));
        SshResult result = await process.FinishAsync([header, input ?? Stream.Null], cancellationToken);
        return result.ExitCode != ConnectionFailed && result.Output.Split($"{SshConnection.Marker}\n", 2) is [_, var output]
            ? result with
            {
                Output = output,
            }
            : throw Failure(result);
    }

    /// <summary>Connects to a Unix socket on the server as root.</summary>
    /// <exception cref="OperatorException">No process listens there, or the connection was lost.</exception>
    public async Task<Stream> ConnectAsync(string socket, CancellationToken cancellationToken)
    {
        // SSH's own socket forwarding cannot use sudo. Every Debian and Ubuntu system has perl-base.
        string relay = $$"""
            LC_ALL=C exec perl -MIO::Socket::UNIX -e '
                my $socket = IO::Socket::UNIX->new(Peer => $ARGV[0]) or die "$ARGV[0]: $!\n";
                $| = 1;
                $SIG{PIPE} = "IGNORE";
                print "{{SshConnection.Marker}}\n";
                my $sender = fork // die "fork: $!\n";
                my ($from, $to) = $sender ? ($socket, \*STDOUT) : (\*STDIN, $socket);
                while (sysread $from, my $data, 65536) { print $to $data or last }
                $sender ? kill("TERM", $sender) : shutdown($socket, 2);
            ' -- {{Quote(socket)}}
            """;
        return await StartAsRootAsync(
            relay,
            reason =>
                $"The node on {Target} is not running: {reason} It may be restarting, so try again in a few seconds. "
                + "Otherwise start it there with 'systemctl start nexaloak'. If that fails, 'nexaloak doctor' there says why.",
            cancellationToken
        );
    }

    /// <summary>Starts a script as <see cref="RunAsRootAsync"/> does, and waits until it prints the marker.</summary>
    /// <param name="script">The script. It should end when its standard input does.</param>
    /// <param name="describe">Turns the last line of a script that ends early into a message.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="OperatorException">The script has ended, or the connection was lost.</exception>
    public async Task<PipedProcess> StartAsRootAsync(string script, Func<string, string> describe, CancellationToken cancellationToken)
    {
        PipedProcess process = Start($"{_sudo} {Shell}");
        try
        {
            await process.WriteAsync(Frame(script), cancellationToken);
            if ((await process.ReadUntilAsync(SshConnection.Marker, cancellationToken)).AfterMarker is not null)
            {
                return process;
            }

            SshResult result = await process.FinishAsync([], cancellationToken);
            throw result.ExitCode == ConnectionFailed ? Failure(result) : OperatorException.Unavailable(describe(result.Reason));
        }
        catch (Exception)
        {
            await process.DisposeAsync();
            throw;
        }
    }

    /// <inheritdoc cref="SshConnection.ForwardAsync"/>
    public Task<SshResult> ForwardAsync(string forwarding, CancellationToken cancellationToken) =>
        Login.ForwardAsync(forwarding, cancellationToken);

    /// <inheritdoc cref="SshConnection.WaitForEndAsync"/>
    public Task WaitForEndAsync(CancellationToken cancellationToken) => Login.WaitForEndAsync(cancellationToken);

    /// <summary>Passes the login to a process that outlives this one, and calls <see cref="Inherit"/> with its standard input.</summary>
    /// <exception cref="System.ComponentModel.Win32Exception">The program cannot be started.</exception>
    /// <exception cref="IOException">It has ended at once.</exception>
    public void HandOver(IReadOnlyList<string> command) =>
        Login.HandOver(command, socket => string.Join('\0', socket, _sudo, _passwordLine));

    /// <summary>Continues the login that the parent process has handed over.</summary>
    /// <exception cref="OperatorException">The input is not from <see cref="HandOver"/>.</exception>
    public static SshSession Inherit(SshTarget target, string input) =>
        input.Split('\0') is [var socket, var sudo, var passwordLine]
            ? new SshSession(target, new SshConnection(socket)) { _sudo = sudo, _passwordLine = passwordLine }
            : throw OperatorException.Invalid("Only nexaloak itself starts this command. Run 'nexaloak backup save FILE' instead.");

    /// <summary>Makes a text one word of a shell script.</summary>
    public static string Quote(string text) => $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    public void Dispose() => _connection?.Dispose();

    public ValueTask DisposeAsync()
    {
        Dispose();
        return ValueTask.CompletedTask;
    }

    private PipedProcess Start(string command) => _connection?.Start(command) ?? new PipedProcess([.. LocalShell, command]);

    private byte[] Frame(string script) =>
        Encoding.UTF8.GetBytes($"{_passwordLine}\0cd; export SSH_CONNECTION='{_connection?.Endpoints}'; {script}\0");

    private OperatorException Failure(SshResult result) =>
        result.ExitCode == ConnectionFailed
            ? OperatorException.Unavailable(
                $"The SSH connection to {Target} was lost. Check that the server is running, and run the command again."
            )
            : new OperatorException($"Cannot run Bash as root on {Target}: {result.Reason} Check it with '{Target.ToCommand()}'.");

    private async Task SetUpSudoAsync(CancellationToken cancellationToken)
    {
        const string Remedy = "Log in as root, or as a user who may run all commands with sudo.";
        SshResult result = await TrySudoAsync(SudoWithoutPassword, "", cancellationToken);
        bool needsPassword = result.Error.Contains(" is required", StringComparison.Ordinal);
        for (int attempt = 1; needsPassword && attempt <= (SecretPrompt.UsesAskPass ? 1 : PasswordAttempts); attempt++)
        {
            string password = await SecretPrompt.ReadAsync(
                $"{(attempt > 1 ? "Wrong password. " : "")}sudo password for {Target}: ",
                cancellationToken
            )
                ?? throw new OperatorException(
                    $"sudo on {Target} needs a password, and none was entered. Run the command in a terminal, set SSH_ASKPASS, "
                        + "or log in as root."
                );
            result = await TrySudoAsync(SudoWithPassword, $"{password}\n", cancellationToken);
            needsPassword = result.ExitCode != 0 && result.Error.Contains("try again", StringComparison.Ordinal);
        }

        if (result.ExitCode != 0)
        {
            throw result.ExitCode == ConnectionFailed
                ? Failure(result)
                : new OperatorException(
                    needsPassword ? $"sudo on {Target} rejected the password. Run the command again with that account's password."
                    : result.ExitCode == CommandNotFound ? $"{Target} is not root, and the server has no sudo. {Remedy}"
                    : $"{Target} cannot use sudo: {result.Reason} {Remedy}"
                );
        }
    }

    private async Task<SshResult> TrySudoAsync(string sudo, string passwordLine, CancellationToken cancellationToken)
    {
        (_sudo, _passwordLine) = (sudo, passwordLine);
        await using PipedProcess process = Start($"env LC_ALL=C {sudo} bash -c true");
        using var input = new MemoryStream(Encoding.UTF8.GetBytes(passwordLine));
        return await process.FinishAsync([input], cancellationToken);
    }
}
