using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Remote;

/// <summary>
/// One login by the system's OpenSSH client, whose control master carries all further commands. It ends with this process, however that
/// ends, or with the process to which it was handed over.
/// </summary>
internal sealed class SshConnection : IDisposable
{
    /// <summary>Separates our output from what the login shell's start-up files print.</summary>
    public const string Marker = "nexaloak-ssh-ready";

    /// <summary>The name under which the client looks up <see cref="SshTarget.HostKeys"/>.</summary>
    public const string PinnedAlias = "nexaloak-pinned";

    private const string Client = "ssh";

    // The address of a Unix socket has about 100 bytes, and the client appends 17 to the name.
    private const int MaxTempPathLength = 50;

    private const string Greeting = $"sh -c 'echo {Marker} $(id -u) $SSH_CONNECTION; exec cat >/dev/null'";

    // Standard input ends when this process does, even by SIGKILL.
    private const string CleanUp = """
        trap '' HUP INT TERM PIPE
        read -r _
        [ ! -S "$1/s" ] || ssh -F /dev/null -S "$1/s" -O exit server
        rm -rf "$1"
        """;

    private static readonly TimeSpan LoginTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan PromptTimeout = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan CleanUpTimeout = TimeSpan.FromSeconds(5);

    // These override the operator's SSH config, which may be written for interactive logins.
    private static readonly string[] MasterOptions =
    [
        "ControlMaster=yes",
        "ControlPersist=no",
        "ClearAllForwardings=yes",
        "ForwardAgent=no",
        "ForwardX11=no",
        "RemoteCommand=none",
        "RequestTTY=no",
        "UpdateHostKeys=no",
        "LogLevel=ERROR",
        "ConnectTimeout=10",
        "ServerAliveInterval=15",
        "ServerAliveCountMax=3",
    ];

    private readonly string _socket;
    private readonly PipedProcess? _janitor;
    private PipedProcess? _master;
    private bool _isDisposed;

    private SshConnection()
    {
        string temp = Path.GetTempPath() is { Length: <= MaxTempPathLength } path && !path.Contains('%') ? path : "/tmp";
        string directory = Path.Combine(temp, $"nexaloak-{RandomNumberGenerator.GetHexString(16, lowercase: true)}");
        PrivateFile.CreateFolder(directory);
        _socket = Path.Combine(directory, "s");
        _janitor = new PipedProcess(["/bin/sh", "-c", CleanUp, "sh", directory]);
    }

    /// <summary>Uses the connection that the parent process has handed over.</summary>
    public SshConnection(string socket) => _socket = socket;

    /// <summary>Whether the account is root.</summary>
    public bool IsRoot { get; private set; }

    /// <summary>The host name or address after the operator's SSH config has resolved aliases.</summary>
    public string HostName { get; private set; } = "";

    /// <summary>The server's <c>SSH_CONNECTION</c>: client address, client port, server address and server port.</summary>
    public string Endpoints { get; private set; } = "";

    // Without ProxyCommand, a client that finds no master would log in by itself.
    private string[] Multiplexed => [Client, "-F", "/dev/null", "-S", _socket, "-o", "ProxyCommand=false", "-T"];

    /// <summary>Logs in. The client may prompt on the terminal, so callers take turns.</summary>
    /// <exception cref="OperatorException">The login failed.</exception>
    public static async Task<SshConnection> OpenAsync(SshTarget target, CancellationToken cancellationToken)
    {
        if (OperatingSystem.IsWindows())
        {
            throw new OperatorException("OpenSSH for Windows cannot share a connection between commands. Run nexaloak in WSL.");
        }

        if (target.IdentityFile is { } key && !File.Exists(key))
        {
            throw new OperatorException($"The SSH key file {key} does not exist. Check the path.");
        }

        Dictionary<string, string> config = await SshConfig.ReadAsync(target, cancellationToken);
        var connection = new SshConnection { HostName = config.GetValueOrDefault("hostname", target.Host) };
        try
        {
            await connection.LogInAsync(target, config.GetValueOrDefault("stricthostkeychecking", "ask"), cancellationToken);
            return connection;
        }
        catch (Exception)
        {
            connection.Dispose();
            throw;
        }
    }

    /// <summary>Starts a command in the account's login shell.</summary>
    public PipedProcess Start(string command) => new([.. Multiplexed, "server", command]);

    /// <summary>Forwards a local port as <c>ssh -L</c> does, for as long as the connection lasts.</summary>
    public async Task<SshResult> ForwardAsync(string forwarding, CancellationToken cancellationToken)
    {
        await using var request = new PipedProcess([.. Multiplexed, "-O", "forward", "-L", forwarding, "server"]);
        return await request.FinishAsync([], cancellationToken);
    }

    /// <summary>Completes when the connection has ended.</summary>
    public Task WaitForEndAsync(CancellationToken cancellationToken) => _master!.WaitForExitAsync(cancellationToken);

    /// <summary>Starts a process that outlives this one. It inherits the pipes that keep the connection open.</summary>
    /// <param name="command">The program and its arguments.</param>
    /// <param name="input">Makes its standard input from the path of the control socket.</param>
    public void HandOver(IReadOnlyList<string> command, Func<string, string> input)
    {
        using SafeHandle master = _master!.ShareInput();
        using SafeHandle janitor = _janitor!.ShareInput();
        using var heir = new PipedProcess(command);
        heir.Write(Encoding.UTF8.GetBytes(input(_socket)));
        Array.ForEach([heir, _master, _janitor], process => process.Detach());
        _isDisposed = true;
    }

    public void Dispose()
    {
        if (!_isDisposed)
        {
            _isDisposed = true;
            _janitor?.CloseInput(CleanUpTimeout);
            _janitor?.Dispose();
            _master?.Dispose();
        }
    }

    // "no" would also let a changed key pass, so it becomes "accept-new".
    private static string HostKeyPolicy(SshTarget target, string configured) =>
        target.HostKeys is not null ? "yes"
        : target.AcceptNewHostKey || configured is "accept-new" or "false" or "no" or "off" ? "accept-new"
        : configured is "ask" && SecretPrompt.HasTerminal ? "ask"
        : "yes";

    // No entry of the operator's known_hosts has this alias, but its revocations for all hosts still apply.
    private string[] Pin(string keys)
    {
        string file = $"{_socket}.keys";
        File.WriteAllLines(file, keys.Split('\n').Select(key => $"{PinnedAlias} {key}"));
        return
        [
            $"HostKeyAlias={PinnedAlias}",
            $"GlobalKnownHostsFile=\"{file}\"",
            "CheckHostIP=no",
            "VerifyHostKeyDNS=no",
            "NoHostAuthenticationForLocalhost=no",
        ];
    }

    private async Task LogInAsync(SshTarget target, string hostKeyChecking, CancellationToken cancellationToken)
    {
        bool canPrompt = SecretPrompt.IsAvailable;
        string[] options =
        [
            .. MasterOptions,
            .. target.HostKeys is { } keys ? Pin(keys) : [],
            $"StrictHostKeyChecking={HostKeyPolicy(target, hostKeyChecking)}",
            .. canPrompt ? Array.Empty<string>() : ["BatchMode=yes"],
        ];
        _master = new PipedProcess(
            [Client, "-S", _socket, .. options.Select(option => $"-o{option}"), .. SshConfig.Destination(target), Greeting],
            SecretPrompt.UsesAskPass ? [("SSH_ASKPASS_REQUIRE", "force")] : []
        );

        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(canPrompt ? PromptTimeout : LoginTimeout);
        try
        {
            (string text, string? greeting) = await _master.ReadUntilAsync(Marker, deadline.Token);
            if (greeting is null)
            {
                throw SshFailure.Explain(target, await _master.FinishAsync([], deadline.Token) with { Output = text }, canPrompt);
            }

            string[] fields = greeting.Split(' ', 2);
            IsRoot = fields[0] == "0";
            Endpoints = fields is [_, var endpoints] && endpoints.All(IsInEndpoint) ? endpoints : "";
        }
        catch (OperationCanceledException error) when (!cancellationToken.IsCancellationRequested)
        {
            throw OperatorException.Unavailable(
                $"The SSH login to {target} timed out. Check that '{target.ToCommand()}' opens a shell.",
                error
            );
        }

        static bool IsInEndpoint(char one) => char.IsAsciiLetterOrDigit(one) || one is ' ' or '.' or ':' or '%';
    }
}
