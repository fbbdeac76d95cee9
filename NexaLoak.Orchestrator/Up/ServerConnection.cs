using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Provisioning;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Remote;
using NexaLoak.Orchestrator.Up.Preflight;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Up;

/// <summary>Runs the scripts of <c>up</c>, and the server's own <c>nexaloak</c>, on one server.</summary>
/// <remarks>Every method throws an <see cref="OperatorException"/> that names the server if the command fails.</remarks>
internal sealed class ServerConnection(SshSession session) : IDisposable
{
    private const int NoLeader = 3;

    // An import of many users takes minutes.
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromMinutes(15);

    /// <summary>How the operator logs in.</summary>
    public SshTarget Target => session.Target;

    /// <summary>The server in messages.</summary>
    public string Host => Target.ToString();

    /// <summary>Reads the server's facts, and changes nothing.</summary>
    /// <param name="address">Its public address, if the operator has named it.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task<ServerFacts> InspectAsync(IPAddress? address, CancellationToken cancellationToken)
    {
        SshResult facts = await session.RunAsRootAsync(ServerScripts.Inspect, input: null, cancellationToken);
        long before = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        SshResult clock = await session.RunAsRootAsync("date +%s", input: null, cancellationToken);
        long after = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        long time = long.TryParse(clock.Output, out long seconds) ? seconds : throw Failure("read the clock", clock);
        return new ServerFacts(Host, facts.Output)
        {
            ClockOffset = TimeSpan.FromSeconds(time - Math.Clamp(time, before, Math.Max(before, after))),
            Resolved = Target.IsLocal ? [] : await ResolveAsync(cancellationToken),
            GivenAddress = address,
        };
    }

    /// <summary>Answers connections to some ports with a text, until the process's standard input is closed.</summary>
    public Task<PipedProcess> ListenAsync(string answer, IEnumerable<int> ports, CancellationToken cancellationToken) =>
        session.StartAsRootAsync(
            ServerScripts.Ports(["listen", SshConnection.Marker, answer, .. ports.Select(port => $"{port}")]),
            reason => $"{Host} failed to listen on the fleet's ports: {reason} To skip this test, add --no-port-check.",
            cancellationToken
        );

    /// <summary>Runs a function of <c>ports.sh</c>, and returns its output.</summary>
    public Task<string> ProbeAsync(string[] words, CancellationToken cancellationToken) =>
        RunAsync("test ports", ServerScripts.Ports(words), input: null, cancellationToken);

    /// <summary>Runs a function of <c>steps.sh</c> or a program, after any step of an earlier run has ended.</summary>
    /// <param name="task">What it does, for the error: "install the package".</param>
    /// <param name="words">The command.</param>
    /// <param name="input">Its standard input, which may be a secret.</param>
    /// <param name="cancellationToken">Ends the wait. The step runs to its end.</param>
    public async Task<string> StepAsync(string task, IEnumerable<string> words, string input, CancellationToken cancellationToken)
    {
        using var content = new MemoryStream(Encoding.UTF8.GetBytes(input));
        return await RunAsync(task, ServerScripts.Call(words.Prepend("exclusively")), content, cancellationToken);
    }

    /// <summary>Runs a command of <c>nexaloak</c> as a step.</summary>
    public Task ChangeAsync(string task, string[] words, CancellationToken cancellationToken) =>
        StepAsync(task, NodeCommand(words), "", cancellationToken);

    /// <summary>Makes a Cloudflare token the fleet's.</summary>
    public Task StoreTokenAsync(string token, CancellationToken cancellationToken) =>
        StoreSecretAsync(SecretNames.Cloudflare, token, cancellationToken);

    /// <summary>Sets a secret of the fleet.</summary>
    public Task StoreSecretAsync(string name, string value, CancellationToken cancellationToken) =>
        StepAsync($"store the secret {name}", NodeCommand(["secrets", "set", name]), value, cancellationToken);

    /// <summary>Sets the fleet's observer config.</summary>
    public Task SetObserversAsync(string config, CancellationToken cancellationToken) =>
        StepAsync("set the observers", NodeCommand(["ban", "observers", "-"]), config, cancellationToken);

    /// <summary>Runs a command of <c>nexaloak</c>, and returns its output.</summary>
    public Task<string> AskAsync(string[] words, CancellationToken cancellationToken) =>
        RunAsync($"run 'nexaloak {words[0]}'", ServerScripts.Command(NodeCommand(words)), input: null, cancellationToken);

    /// <summary>The same with <c>--json</c>.</summary>
    public async Task<JsonNode> AskJsonAsync(string[] words, CancellationToken cancellationToken) =>
        JsonNode.Parse(
            await AskAsync([.. words.TakeWhile(IsBeforeSeparator), "--json", .. words.SkipWhile(IsBeforeSeparator)], cancellationToken)
        )!;

    /// <summary>The fleet's VPN config.</summary>
    public async Task<OperatorDocument> ReadConfigAsync(CancellationToken cancellationToken) =>
        OperatorDocument.Parse(await AskAsync(["vpn", "show", "--operator"], cancellationToken), "the fleet's VPN config");

    /// <summary>The names of the fleet's users.</summary>
    public async Task<string[]> ListUsersAsync(CancellationToken cancellationToken) =>
        [.. (await AskJsonAsync(["users", "list"], cancellationToken)).AsArray().Select(user => (string)user!["name"]!)];

    /// <summary>The node's status; <c>null</c> while it does not answer.</summary>
    public async Task<NodeStatus?> StatusAsync(CancellationToken cancellationToken)
    {
        string command = ServerScripts.Command(NodeCommand(["status", "--json"]));
        SshResult result = await session.RunAsRootAsync(command, input: null, cancellationToken);
        return result.ExitCode is 0 or NoLeader ? JsonSerializer.Deserialize(result.Output, ApiJson.Default.NodeStatus) : null;
    }

    /// <summary>Sends a file for a later step. It arrives as a whole or not at all.</summary>
    public async Task UploadAsync(string file, string name, CancellationToken cancellationToken)
    {
        await using FileStream content = File.OpenRead(file);
        string hash = Convert.ToHexStringLower(await SHA256.HashDataAsync(content, cancellationToken));
        content.Position = 0;
        await RunAsync($"store {Path.GetFileName(file)}", ServerScripts.Call(["receive", name, hash]), content, cancellationToken);
    }

    /// <summary>Starts a script, and waits until it prints <see cref="SshConnection.Marker"/>.</summary>
    public Task<PipedProcess> StartAsync(string task, string script, CancellationToken cancellationToken) =>
        session.StartAsRootAsync(script, reason => $"{Host} failed to {task}: {UpProgress.Printable(reason)}", cancellationToken);

    /// <summary>A client for the API of the server's node.</summary>
    public OperatorClient OpenClient() => new(new SessionChannel(session, new FleetServer("", Target)), RequestTimeout);

    /// <inheritdoc/>
    public void Dispose() => session.Dispose();

    // Options go before "--", behind which a user's name may stand.
    private static bool IsBeforeSeparator(string word) => word != "--";

    private static string[] NodeCommand(string[] words) =>
        [
            "nexaloak",
            .. words.TakeWhile(IsBeforeSeparator),
            "--config",
            PackageLayout.ConfigurationFile,
            .. words.SkipWhile(IsBeforeSeparator),
        ];

    /// <summary>Runs a script, and returns its output.</summary>
    public async Task<string> RunAsync(string task, string script, Stream? input, CancellationToken cancellationToken)
    {
        SshResult result = await session.RunAsRootAsync(script, input, cancellationToken);
        return result.ExitCode == 0 ? result.Output : throw Failure(task, result);
    }

    private OperatorException Failure(string task, SshResult result)
    {
        string[] lines = $"{result.Output}\n{result.Error}".Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var last = new LastWords();
        Array.ForEach(lines, last.Add);
        string reason =
            lines is [.., var line] && line.Split(": ", 2) is ["nexaloak" or "set-up", var message] ? message
            : last.Text.Length > 0 ? last.Text
            : result.Reason;
        return new OperatorException($"{Host} failed to {task}: {UpProgress.Printable(reason).Trim().TrimEnd('.')}.");
    }

    private async Task<IPAddress[]> ResolveAsync(CancellationToken cancellationToken)
    {
        try
        {
            IPAddress[] addresses = await Dns.GetHostAddressesAsync(session.HostName, cancellationToken);
            return Array.FindAll(addresses, address => address.AddressFamily == AddressFamily.InterNetwork);
        }
        catch (SocketException)
        {
            // Only a jump host may know the name. The server's own addresses decide then.
            return [];
        }
    }
}
