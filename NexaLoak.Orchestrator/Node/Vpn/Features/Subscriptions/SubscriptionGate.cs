using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.WebUtilities;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Profiles;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>
/// Serves the visitors that the engine or the node's site passes on. A path with a user's token gets the subscription. All other
/// connections go, byte for byte, to the fallback in the operator's config.
/// </summary>
internal sealed partial class SubscriptionGate(
    VpnSite site, IServiceHost host, ISubscriptions subscriptions, INetworks networks, FleetState state, FloodGuard floods,
    TunnelNetworks tunnels, TimeProvider time, ILogger<SubscriptionGate> logger, DataPlaneLocator? dataPlane = null)
    : Controller(time, logger)
{
    private const int LongestHead = 8 << 10;
    private const int Waiting = 2_048;
    private const int AsksPerSecond = 100;
    private const int AsksAtOnce = 300;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(10);

    // To an app that knows its way, while no voter can be asked.
    private static readonly Subscription Later = new("text/plain", new Dictionary<string, string> { ["retry-after"] = "60" }, "") { Status = StatusCodes.Status503ServiceUnavailable };

    private static readonly Subscription TooOften = Later with { Status = StatusCodes.Status429TooManyRequests };

    // The node's site has a decoy of its own.
    private static readonly Subscription NotFound =
        new("text/plain", new Dictionary<string, string>(), "") { Status = StatusCodes.Status404NotFound };

    private (DateTime ReadAt, IReadOnlyList<Decoy> All) _decoys = (default, []);
    private Socket? _listener;
    private long _loggedAt;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Continuous;

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        if (site.GateSocket.Length == 0)
        {
            Complete();
            return;
        }

        if (_listener is not { IsBound: true })
        {
            _listener?.Dispose();
            _listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            PrivateFile.CreateFolder(Path.GetDirectoryName(site.GateSocket)!);
            File.Delete(site.GateSocket);
            _listener.Bind(new UnixDomainSocketEndPoint(site.GateSocket));
            _listener.Listen(Waiting);
            dataPlane?.RefreshFiles();
        }

        _ = ServeAsync(await _listener.AcceptAsync(cancellationToken), Stopping);
    }

    /// <inheritdoc/>
    protected override Task ShutDownAsync()
    {
        _listener?.Dispose();
        return Task.CompletedTask;
    }

    private async Task ServeAsync(Socket visitor, CancellationToken stopping)
    {
        using (visitor)
        {
            try
            {
                byte[] head = new byte[LongestHead];
                VisitorLine? line = null;
                do
                {
                    line = await ServeRequestAsync(visitor, head, line, stopping);
                } while (line is not null);
            }
            catch (Exception error) when (error is SocketException or IOException or OperationCanceledException)
            {
                // One of the two has gone.
            }
#pragma warning disable CA1031 // Nobody waits for this task, and the next visitor is to be served all the same.
            catch (Exception error)
#pragma warning restore CA1031
            {
                LogFailed(error.Message);
            }
        }
    }

    /// <returns>The connection's PROXY line if another request may follow; otherwise <c>null</c>.</returns>
    private async Task<VisitorLine?> ServeRequestAsync(Socket visitor, byte[] head, VisitorLine? line, CancellationToken stopping)
    {
        (int start, int length, SubscriptionRequest? request) = (0, 0, SubscriptionRequest.Unfinished);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        patience.CancelAfter(Patience);
        while (request == SubscriptionRequest.Unfinished && length < head.Length)
        {
            int read = await ReceiveAsync(visitor, head.AsMemory(length), patience.Token, stopping);
            length += read;
            if (line is null && VisitorLine.Read(head.AsMemory(0, length)) is { } first)
            {
                // The next request overwrites the buffer.
                (line, start) = (first with { Bytes = first.Bytes.ToArray() }, first.Bytes.Length);
            }

            request = read == 0 ? null : line is null ? request : SubscriptionRequest.Read(head.AsSpan(start..length));
        }

        // A connection that was kept alive has ended or stayed idle.
        if (line is not null && length == 0)
        {
            return null;
        }

        line ??= new VisitorLine(null, null, ReadOnlyMemory<byte>.Empty);
        request ??= SubscriptionRequest.Unfinished;
        patience.CancelAfter(Patience);
        Subscription? answer = await FindAsync(request, line, patience.Token);
        if (answer is null && !line.IsFromSite)
        {
            await PassOnAsync(visitor, line, head.AsMemory(start..length), stopping);
            return null;
        }

        // A freeze counts the bytes of the whole connection, so a second subscription needs a new one. The site ends its visitor's.
        request = request with { KeepsAlive = request.KeepsAlive && (line.IsFromSite || !request.AcceptsGzip) };
        await AnswerAsync(visitor, request, answer ?? NotFound, patience.Token);
        return request.KeepsAlive ? line : null;
    }

    // Whoever says nothing for long is for the website to deal with.
    private static async Task<int> ReceiveAsync(Socket visitor, Memory<byte> into, CancellationToken patience, CancellationToken stopping)
    {
        try
        {
            return await visitor.ReceiveAsync(into, patience);
        }
        catch (OperationCanceledException) when (!stopping.IsCancellationRequested)
        {
            return 0;
        }
    }

    /// <returns><c>null</c> when there is no subscription behind the path.</returns>
    private async Task<Subscription?> FindAsync(SubscriptionRequest request, VisitorLine line, CancellationToken cancellationToken)
    {
        FleetUsers users = state.View.Fleet.Users;
        long now = Time.GetUtcNow().ToUnixTimeMilliseconds();
        SubscriptionQuery? query = request.Queries.FirstOrDefault(one => users.Find(one.Token, now) is not null)
            ?? request.Queries.FirstOrDefault(one => PanelTokens.MayBe(one.Token, users));
        if (query is null)
        {
            return null;
        }

        // The limit is per token, because thousands of users may share the address of a carrier NAT.
        if (floods.Look($"user {query.Token}", AsksPerSecond, AsksAtOnce) is { IsWelcome: false } flood)
        {
            return TooOften with { Headers = new Dictionary<string, string> { ["retry-after"] = flood.Seconds.ToString(CultureInfo.InvariantCulture) } };
        }

        try
        {
            IPAddress? source = line.IsFromSite && IPAddress.TryParse(request.ForwardedFor, out IPAddress? told) ? told : line.Source?.Address;
            FleetUser? user = users.Find(query.Token, now);
            (string network, string country) =
                source is not null && !IsOwn(source) ? networks.Find(source)
                : source is not null && user is not null ? await tunnels.FindAsync(user.Number, cancellationToken)
                : ("", "");
            bool mayNeedIpv6 = source is { AddressFamily: AddressFamily.InterNetworkV6, IsIPv4MappedToIPv6: false } || IsOwn(source);
            query = query with { Network = network, Country = country, MayNeedIpv6 = mayNeedIpv6 };
            PanelUrls? panel = PanelUrls.For(query.Token, user, state.View.Fleet);
            query = query with { Form = panel?.FormAt(request.Directory, query.Form) ?? query.Form };
            return await subscriptions.FindAsync(query, cancellationToken);
        }
        catch (OperatorException error)
        {
            if (_loggedAt == 0 || Time.GetElapsedTime(_loggedAt) > LogInterval)
            {
                _loggedAt = Time.GetTimestamp();
                LogFailed(error.Message);
            }

            return Later;
        }
    }

    // A request through the tunnel comes from this server.
    private bool IsOwn(IPAddress? source) => IPAddress.Loopback.Equals(source) || site.Address.Equals(source);

    private async Task AnswerAsync(Socket visitor, SubscriptionRequest request, Subscription answer, CancellationToken cancellationToken)
    {
        byte[] body = Encoding.UTF8.GetBytes(answer.Body);
        bool isCompressed = request.AcceptsGzip && body.Length > 0;
        body = isCompressed ? Gzip.Compress(body) : body;
        var head = new StringBuilder();
        head.Append(CultureInfo.InvariantCulture, $"HTTP/1.1 {answer.Status} {ReasonPhrases.GetReasonPhrase(answer.Status)}\r\n");
        head.Append(CultureInfo.InvariantCulture, $"date: {Time.GetUtcNow():R}\r\ncontent-type: {answer.ContentType}\r\ncontent-length: {body.Length}\r\n");
        head.Append(isCompressed ? "content-encoding: gzip\r\nvary: accept-encoding\r\n" : "");
        head.Append(request.KeepsAlive ? "" : "connection: close\r\n");
        foreach ((string name, string value) in answer.Headers)
        {
            head.Append(CultureInfo.InvariantCulture, $"{name}: {value}\r\n");
        }

        await visitor.SendAsync((byte[])[.. Encoding.ASCII.GetBytes(head.Append("\r\n").ToString()), .. request.IsHead ? [] : body], cancellationToken);
        if (!request.KeepsAlive)
        {
            visitor.Shutdown(SocketShutdown.Send);
        }
    }

    private async Task PassOnAsync(Socket visitor, VisitorLine line, ReadOnlyMemory<byte> head, CancellationToken cancellationToken)
    {
        if (FindDecoy(line.Target?.Port) is not { EndPoint: { } place } decoy)
        {
            return;
        }

        using Socket other = await OutgoingSocket.ConnectAsync(place, cancellationToken);
        await other.SendAsync((byte[])[.. line.In(decoy.Version).Span, .. head.Span], cancellationToken);
        await Task.WhenAll(CopyAsync(visitor, other, cancellationToken), CopyAsync(other, visitor, cancellationToken));
    }

    private static async Task CopyAsync(Socket from, Socket to, CancellationToken cancellationToken)
    {
        byte[] piece = new byte[LongestHead];
        for (int read; (read = await from.ReceiveAsync(piece, cancellationToken)) > 0;)
        {
            for (int sent = 0; sent < read;)
            {
                sent += await to.SendAsync(piece.AsMemory(sent, read - sent), cancellationToken);
            }
        }

        to.Shutdown(SocketShutdown.Send);
    }

    // The configuration by which the service runs says it.
    private Decoy? FindDecoy(int? port)
    {
        DateTime changed = File.GetLastWriteTimeUtc(host.File);
        (DateTime ReadAt, IReadOnlyList<Decoy> All) decoys = _decoys;
        if (decoys.ReadAt != changed)
        {
            _decoys = decoys = (changed, Decoy.In(UserLists.Read(ConfigFile.Read(host.File))));
        }

        return decoys.All.FirstOrDefault(decoy => decoy.Ports.Any(range => range.Contains(port ?? 0))) ?? (decoys.All.Count > 0 ? decoys.All[0] : null);
    }

    [LoggerMessage(LogLevel.Warning, "A subscription could not be served: {Reason}")]
    private partial void LogFailed(string reason);
}
