using System.Net;
using System.Net.Sockets;
using System.Runtime.Versioning;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Providers.Shell;
using NexaLoak.Orchestrator.Remote;

namespace NexaLoak.Tests.Orchestrator.Remote;

/// <summary>An operator's machine with its own SSH config and no terminal, and a real OpenSSH server on loopback.</summary>
[UnsupportedOSPlatform("windows")]
internal sealed class Workstation : IDisposable
{
    /// <summary>Commands look this name up when no server answers, so it must stay on this machine.</summary>
    public const string Domain = "localhost";

    public static readonly SshKey HostKey = KeyOf(1);
    private static readonly SshKey OwnKey = KeyOf(2);

    private readonly ChildLauncher _launcher = new();
    private readonly TempDirectory _directory = new();

    private Workstation() { }

    public int Port { get; } = Alone.FreePort();

    public string Address => $"127.0.0.1:{Port}";

    /// <summary>The command line up to the arguments of <c>nexaloak</c>.</summary>
    public string[] Command =>
        [
            $"PATH={PathOf("bin")}:{Environment.GetEnvironmentVariable("PATH")}",
            $"XDG_CONFIG_HOME={_directory.Path}",
            "setsid",
            "--wait",
            .. ProgramRun.Nexaloak,
        ];

    public static SshKey KeyOf(byte seed) => new([.. Enumerable.Repeat(seed, 32)]);

    /// <summary>Starts the server, and writes a profile that names it as <c>n1</c>.</summary>
    public static async Task<Workstation> StartAsync(string dataDirectory)
    {
        var self = new Workstation();
        var endpoint = new IPEndPoint(IPAddress.Loopback, self.Port);
        await SshServer.StartAsync(self._launcher, endpoint, self.PathOf("server"), HostKey.ToPrivateText(), OwnKey.PublicLine);
        self.WriteScript("server/bin/id", "echo 0");
        self.Write("server/.bashrc", "echo Welcome\n");
        self.WriteScript("bin/ssh", $"exec /usr/bin/ssh -F '{self.PathOf("config")}' \"$@\"");
        self.Write(
            "config",
            $"""
            UserKnownHostsFile {self.PathOf("known_hosts")}
            GlobalKnownHostsFile /dev/null
            IdentityAgent none
            IdentityFile {self.PathOf("key")}
            KexAlgorithms curve25519-sha256

            """
        );
        self.Write("key", OwnKey.ToPrivateText());
        self.Trust(HostKey);
        self.WriteProfile(Domain, dataDirectory, self.Address);
        await Eventually.HoldsAsync(() => IsListeningAsync(endpoint), "sshd listens");
        return self;
    }

    /// <summary>Starts a server at another address that has another host key, and would let the operator in.</summary>
    public async Task StartStrangerAsync(string address, SshKey hostKey)
    {
        var endpoint = new IPEndPoint(IPAddress.Parse(address), Port);
        await SshServer.StartAsync(_launcher, endpoint, PathOf("stranger"), hostKey.ToPrivateText(), OwnKey.PublicLine);
        WriteScript("stranger/bin/id", $"touch '{PathOf("stranger/visited")}'; echo 0");
        await Eventually.HoldsAsync(() => IsListeningAsync(endpoint), "the stranger listens");
    }

    public string PathOf(string file) => Path.Combine(_directory.Path, file);

    public void Trust(SshKey key, string host = "127.0.0.1") => Write("known_hosts", $"[{host}]:{Port} {key.PublicLine}\n");

    /// <summary>Names the servers <c>n1</c>, <c>n2</c> and so on.</summary>
    public void WriteProfile(string domain, string dataDirectory, params string[] servers)
    {
        IEnumerable<JsonObject> entries = servers.Select(
            (address, index) =>
                new JsonObject
                {
                    ["name"] = $"n{index + 1}",
                    ["ssh"] = address,
                    ["dataDirectory"] = dataDirectory,
                }
        );
        Write($"nexaloak/profiles/{domain}.json", new JsonObject { ["servers"] = new JsonArray([.. entries]) }.ToJsonString());
    }

    public void Write(string file, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(file))!);
        PrivateFile.Write(PathOf(file), text);
    }

    public void WriteScript(string file, string script)
    {
        // A file that this process has open for writing may be inherited by another test's child, and then cannot be executed.
        Write($"{file}.text", $"#!/bin/sh\n{script}\n");
        using ProgramRun install = ProgramRun.StartCommand("install", "-m", "0700", PathOf($"{file}.text"), PathOf(file));
        install.WaitAsync().GetAwaiter().GetResult();
    }

    public ProgramRun Start(string[] environment, params string[] arguments) =>
        ProgramRun.StartCommand(["-u", "SSH_ASKPASS", "-u", "SSH_ASKPASS_REQUIRE", .. environment, .. Command, .. arguments]);

    public Task<ProgramResult> RunAsync(params string[] arguments) => RunAsync([], arguments);

    public async Task<ProgramResult> RunAsync(string[] environment, params string[] arguments)
    {
        using ProgramRun run = Start(environment, arguments);
        return await run.WaitAsync();
    }

    /// <summary>Runs <c>nexaloak</c> on a terminal, types each answer after its prompt, and returns what the terminal showed.</summary>
    public async Task<ProgramResult> RunOnTerminalAsync(string arguments, params (string Prompt, string Answer)[] dialog)
    {
        string screen = SshSession.Quote(PathOf("screen"));
        string command = string.Join(' ', Command.Where(word => word is not ("setsid" or "--wait")).Select(SshSession.Quote));
        string typing = string.Concat(
            dialog.Select(step =>
                $"until grep -qsF '{step.Prompt}' {screen} || grep -qs 'Script done' {screen}; do sleep 0.1; done; echo '{step.Answer}'; "
            )
        );
        return await ProgramRun.RunCommandAsync([
            "-u",
            "SSH_ASKPASS",
            "SHELL=/bin/sh",
            "sh",
            "-c",
            $"({typing}) | script -qefc {SshSession.Quote($"env {command} {arguments}")} {screen}",
        ]);
    }

    /// <summary>The command lines of this machine's running SSH clients.</summary>
    public List<string> SshProcesses()
    {
        List<string> found = [];
        foreach (string process in Directory.EnumerateDirectories("/proc").Where(path => Path.GetFileName(path).All(char.IsAsciiDigit)))
        {
            try
            {
                found.Add(File.ReadAllText(Path.Combine(process, "cmdline")));
            }
            catch (IOException)
            {
                // It has just ended.
            }
        }

        return found.FindAll(command => command.Contains(PathOf("config"), StringComparison.Ordinal));
    }

    public void Dispose()
    {
        _launcher.Dispose();
        _directory.Dispose();
    }

    private static async Task<bool> IsListeningAsync(IPEndPoint endpoint)
    {
        using var client = new TcpClient();
        try
        {
            await client.ConnectAsync(endpoint);
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
