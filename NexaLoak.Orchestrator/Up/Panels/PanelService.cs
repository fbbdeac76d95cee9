using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Http.Extensions;
using NexaLoak.Orchestrator.Compatibility.Panels.Files;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Remote;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>A panel's unit or container on a server.</summary>
/// <param name="Server">The server.</param>
/// <param name="Description">As <c>inspect.sh</c> prints it: the kind, the manager and the name.</param>
internal sealed record PanelService(ServerConnection Server, string Description) : IPanelFiles, IPanelNetwork
{
    private const int BufferBytes = 64 << 10;

    /// <summary><see cref="PanelSearch.Xui"/> or <see cref="PanelSearch.Marzban"/>.</summary>
    public string Kind => Description.Split(' ')[0] == PanelSearch.Xui ? PanelSearch.Xui : PanelSearch.Marzban;

    /// <summary>The commands that start it again after a takeover.</summary>
    public string HowToStart =>
        Manager == "docker"
            ? $"docker update --restart=always {Name} && docker start {Name}"
            : $"rm {PackageLayout.ConfigurationDirectory}/panel-replaced && systemctl enable --now {Name}";

    private string Manager => Description.Split(' ')[1];

    private string Name => Description.Split(' ')[2];

    public Task<string> ReadEnvironmentAsync(CancellationToken cancellationToken) =>
        Server.RunAsync($"read the settings of {Kind}", Script("print_environment"), input: null, cancellationToken);

    public Task<string> AskVersionAsync(string prefix, CancellationToken cancellationToken) =>
        Server.RunAsync($"ask the Xray of {Kind} for its version", Script("ask_version", prefix), input: null, cancellationToken);

    public async Task CopyAsync(string path, string target, CancellationToken cancellationToken)
    {
        await using PipedProcess sender = await Server.StartAsync(
            $"copy {path}",
            Script("send", SshConnection.Marker, path),
            cancellationToken
        );
        foreach (string file in (string[])[target, $"{target}-wal"])
        {
            await using FileStream content = PrivateFile.Open(file, FileMode.Create);
            bool hasSize = long.TryParse((await sender.ReadUntilAsync("size", cancellationToken)).AfterMarker, out long size);
            await StreamCopyOperation.CopyToAsync(sender, content, size, BufferBytes, cancellationToken);
            if (!hasSize || content.Length != size)
            {
                throw OperatorException.Unavailable($"The connection to {Server.Host} was lost while {path} was copied. Try again.");
            }
        }

        await sender.FinishAsync([], cancellationToken);
    }

    public HttpMessageHandler ConnectTo(PanelSubscription listener)
    {
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
            ActivityHeadersPropagator = null,
            ConnectCallback = async (_, cancellationToken) => await ConnectAsync(listener.Place, cancellationToken),
        };

        // The connection stays within the server, which SSH has authenticated.
        handler.SslOptions.RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null;
        return handler;
    }

    public async Task<IPAddress[]> ResolveAsync(string name, CancellationToken cancellationToken)
    {
        string lines = await Server.RunAsync($"look up {name}", Script("look_up", name), input: null, cancellationToken);
        return [.. lines.Split('\n').Select(line => IPAddress.TryParse(line, out IPAddress? address) ? address : null).OfType<IPAddress>()];
    }

    public async Task<string?> LocateAsync(string path, CancellationToken cancellationToken) =>
        (await Server.RunAsync($"find {path}", Script("locate", path), input: null, cancellationToken)).Trim().Split('\n')[^1]
            is ['/', ..] found
            ? found
            : null;

    /// <summary>Whether the fleet's engine runs on the server. It then answers on the panel's ports.</summary>
    public async Task<bool> HasEngineAsync(CancellationToken cancellationToken) =>
        (await Server.RunAsync("find the fleet's engine", Script("print_engine"), input: null, cancellationToken)).Contains(
            "engine runs",
            StringComparison.Ordinal
        );

    /// <summary>Whether something accepts connections at a listener.</summary>
    public async Task<bool> ListensAsync(PanelSubscription listener, CancellationToken cancellationToken)
    {
        await using PipedProcess pipe = await Server.StartAsync(
            $"connect to {listener.Place}",
            Script("connect", SshConnection.Marker, listener.Place),
            cancellationToken
        );
        return (await pipe.ReadUntilAsync("listener", cancellationToken)).AfterMarker == "open";
    }

    /// <summary>Keeps the node's engine stopped, and the panel running.</summary>
    public Task GiveBackAsync(string node, CancellationToken cancellationToken) =>
        Server.RunAsync($"start {Kind}", Script("give_back", node), input: null, cancellationToken);

    /// <summary>Gives the ports to the node's engine. The server gives them back by itself, unless the test passes.</summary>
    public async Task HandOverAsync(string node, PanelSetup setup, Func<Task<bool>> test, CancellationToken cancellationToken)
    {
        string[] forward = setup.Subscription is { IsSocket: true } old ? [old.Listen, $"{old.Port}"] : ["", ""];
        string script = Script(["hand_over", SshConnection.Marker, node, .. forward, .. setup.Sockets]);
        await using PipedProcess handover = await Server.StartAsync($"take the ports of {Kind}", script, cancellationToken);
        using var verdict = new MemoryStream(await test() ? "keep\n"u8.ToArray() : []);
        if (await handover.FinishAsync([verdict], cancellationToken) is { ExitCode: not 0 } failed)
        {
            throw new OperatorException($"The handover on {Server.Host} did not end properly: {UpProgress.Printable(failed.Reason)}");
        }
    }

    private async Task<PipedProcess> ConnectAsync(string place, CancellationToken cancellationToken)
    {
        string script = Script("connect", SshConnection.Marker, place);
        PipedProcess pipe = await Server.StartAsync($"connect to {place}", script, cancellationToken);
        if ((await pipe.ReadUntilAsync("listener", cancellationToken)).AfterMarker is var state and not "open")
        {
            await pipe.DisposeAsync();
            throw state is null
                ? new IOException($"The connection to {Server.Host} was lost.")
                : new SocketException((int)SocketError.ConnectionRefused);
        }

        return pipe;
    }

    private string Script(params string[] words) => ServerScripts.Panel(["panel", Manager, Name, .. words]);
}
