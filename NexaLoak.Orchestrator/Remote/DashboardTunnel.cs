using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Remote;

/// <summary><c>nexaloak dashboard</c> on the operator's machine: forwards a local port to a voter's dashboard.</summary>
internal static partial class DashboardTunnel
{
    private const int UsageError = 2;
    private const string Validity = "The link works once, within ten minutes";

    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Prints a login link. If it needs a tunnel, holds the tunnel open until the process is stopped.</summary>
    /// <exception cref="OperatorException">The tunnel cannot be opened, or its connection ends.</exception>
    public static async Task<int> RunAsync(
        RemoteFleet fleet,
        string[] options,
        TextWriter output,
        bool wantsJson,
        Func<CancellationToken, Task> whileOpen,
        CancellationToken cancellationToken
    )
    {
        string server = await fleet.OpenAsync(cancellationToken);
        SshSession session = fleet.Session;
        (Uri link, IPEndPoint? target) = await CreateLinkAsync(session, server, options, cancellationToken);
        if (target is null || session.Target.IsLocal)
        {
            Print(link.AbsoluteUri, target is null ? $"\n{QrPicture.Draw(link.AbsoluteUri)}" : "");
            return 0;
        }

        var local = new IPEndPoint(IPAddress.Loopback, FreePorts.Find([IPAddress.Loopback], 1)[0]);
        SshResult opened = await session.ForwardAsync($"{local}:{target}", cancellationToken);
        if (opened.ExitCode != 0)
        {
            throw new OperatorException($"Cannot listen on {local}: {opened.Reason} Run the command again to try another port.");
        }

        await CheckAsync(local, server, cancellationToken);
        Print($"http://{local}/{link.Fragment}", $"\nThe SSH tunnel to {server} stays open until you press Ctrl-C.");
        using var open = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task work = whileOpen(open.Token);
        await session.WaitForEndAsync(cancellationToken);
        await open.CancelAsync();
        try
        {
            await work;
        }
        catch (OperationCanceledException)
        {
            // It ends with the tunnel.
        }

        throw OperatorException.Unavailable($"The SSH tunnel to {server} has closed. Run 'nexaloak dashboard' again.");

        void Print(string url, string note = "") =>
            output.WriteLine(wantsJson ? ToJson(url, tunnelTarget: null) : $"Open this link. {Validity}:\n  {url}{note}");
    }

    /// <summary>The output of <c>--json</c>. With a tunnel target, the link works only through a tunnel to that address.</summary>
    public static string ToJson(string url, string? tunnelTarget) =>
        new JsonObject { ["url"] = url, ["tunnelTarget"] = tunnelTarget }.ToJsonString();

    // Only the server knows its API's address and whether it has TLS.
    private static async Task<(Uri Link, IPEndPoint? Target)> CreateLinkAsync(
        SshSession session,
        string server,
        string[] options,
        CancellationToken cancellationToken
    )
    {
        string command = string.Join(' ', options.Select(SshSession.Quote).Prepend("cd /; nexaloak dashboard --json"));
        SshResult printed = await session.RunAsRootAsync(command, null, cancellationToken);
        JsonElement answer = printed.ExitCode == 0 ? JsonElement.Parse(printed.Output) : default;
        (string url, string target) = (answer.Text("url"), answer.Text("tunnelTarget"));
        if (printed.ExitCode == UsageError && options.Length == 0)
        {
            // An earlier version has only text.
            printed = await session.RunAsRootAsync("cd /; nexaloak dashboard", null, cancellationToken);
            (url, target) = (Link().Match(printed.Output).Value, Forwarding().Match(printed.Output).Groups[1].Value);
        }

        return Uri.TryCreate(url, UriKind.Absolute, out Uri? link) && link.Scheme is "http" or "https"
            ? (link, target.Length == 0 ? null : IPEndPoint.Parse(target))
            : throw new OperatorException($"{server} did not create a login link: {printed.Reason} Check it with 'nexaloak status'.");
    }

    // A server that forbids forwarding only says so when a connection is made.
    private static async Task CheckAsync(IPEndPoint local, string server, CancellationToken cancellationToken)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false, ConnectCallback = OutgoingSocket.OpenAsync })
        {
            Timeout = CheckTimeout,
        };
        try
        {
            (await http.GetAsync(new Uri($"http://{local}/"), cancellationToken)).Dispose();
        }
        catch (Exception error) when (error is HttpRequestException or TaskCanceledException && !cancellationToken.IsCancellationRequested)
        {
            throw new OperatorException(
                $"{server} does not forward the SSH tunnel. Set AllowTcpForwarding to yes in its /etc/ssh/sshd_config.",
                error
            );
        }
    }

    [GeneratedRegex(@"https?://[!-~]+/#log-in/[!-~]+")]
    private static partial Regex Link();

    [GeneratedRegex(@"ssh -L [0-9]+:([0-9.]+:[0-9]+) ")]
    private static partial Regex Forwarding();
}
