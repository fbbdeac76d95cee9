using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace NexaLoak.Orchestrator.Demo.Emulators.Censor;

/// <summary>
/// A country with several networks, a censor, and in each network somebody who tries addresses for others: <c>GET /NETWORK?host=ADDRESS&amp;port=PORT</c> answers 1 when
/// that port is reached from there, and 0 when it is not.
/// </summary>
internal sealed class CensorEmulator : IAsyncDisposable
{
    /// <summary>The control target for the observer config. It exists only here, and is reached while the border is open.</summary>
    public const string Control = "192.0.2.1";

    private const int SshPort = 22;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<(string Network, string Address), bool> _blocked = [];
    private readonly ConcurrentDictionary<string, int> _asked = new(StringComparer.Ordinal);
    private readonly WebApplication _app;
    private volatile bool _isBorderClosed;

    private CensorEmulator()
    {
        _app = EmbeddedHostLifetime.Build(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        _app.Run(AnswerAsync);
    }

    /// <summary>The networks.</summary>
    public static IReadOnlyList<string> Networks { get; } = ["AS64501", "AS64502", "AS64503"];

    /// <summary>Where the observers are asked.</summary>
    public Uri Address { get; private set; } = null!;

    /// <summary>Whether nothing outside the country is reached from inside.</summary>
    public bool IsBorderClosed { set => _isBorderClosed = value; }

    /// <summary>Starts the country on a free port of 127.0.0.1.</summary>
    public static async Task<CensorEmulator> StartAsync(CancellationToken cancellationToken)
    {
        var censor = new CensorEmulator();
        await censor._app.StartAsync(cancellationToken);
        censor.Address = new Uri(censor._app.Urls.Single());
        return censor;
    }

    /// <summary>Keeps networks from an address, or lets them reach it again.</summary>
    public void Block(string address, IEnumerable<string> networks, bool isBlocked = true)
    {
        foreach (string network in networks)
        {
            _blocked[(network, address)] = isBlocked;
        }
    }

    /// <summary>How many times all observers have been asked for an address.</summary>
    public int RoundsOn(string address) => _asked.GetValueOrDefault(address) / Networks.Count;

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _app.DisposeAsync();

    private static async Task<bool> ConnectsAsync(IPAddress address, int port, CancellationToken cancellationToken)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        patience.CancelAfter(Patience);
        using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(address, port, patience.Token);
            return true;
        }
        catch (Exception error) when (error is SocketException || (error is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return false;
        }
    }

    private async Task AnswerAsync(HttpContext context)
    {
        string network = context.Request.Path.Value!.Trim('/');
        string host = context.Request.Query["host"].ToString();
        if (!Networks.Contains(network) || !IPAddress.TryParse(host, out IPAddress? address)
            || !ushort.TryParse(context.Request.Query["port"], NumberStyles.None, CultureInfo.InvariantCulture, out ushort port))
        {
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
            return;
        }

        // The demo's servers have no SSH on the usual port, and this machine's must not answer for them.
        if (host == Control || port == SshPort)
        {
            await context.Response.WriteAsync(host == Control && !_isBorderClosed ? "1" : "0", context.RequestAborted);
            return;
        }

        bool isBlocked = _isBorderClosed || _blocked.GetValueOrDefault((network, host));
        bool isReached = !isBlocked && await ConnectsAsync(address, port, context.RequestAborted);
        _asked.AddOrUpdate(host, 1, static (_, count) => count + 1);
        await context.Response.WriteAsync(isReached ? "1" : "0", context.RequestAborted);
    }
}
