using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Subscriptions.Site;

/// <summary>
/// Passes a connection unchanged to the third party that REALITY imitates. Of a user's connection only the ClientHello comes this way.
/// Thread-safe.
/// </summary>
internal sealed partial class TargetRelay(SharedPort shared, TimeProvider time, ILogger<TargetRelay> logger)
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan LookupLifetime = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private (Task<IPAddress[]> Addresses, long StartedAt)? _lookup;
    private long? _loggedAt;

    /// <summary>Completes when either side has ended the connection.</summary>
    public async Task RelayAsync(IDuplexPipe visitor)
    {
        using Socket? socket = await TryConnectAsync();
        if (socket is null)
        {
            return;
        }

        await using var target = new NetworkStream(socket);
        using var end = new CancellationTokenSource();
        Task upload = UploadAsync(visitor.Input, target, end);
        await CompletesAsync(() => target.CopyToAsync(visitor.Output, end.Token));
        await end.CancelAsync();
        await upload;
    }

    private static async Task UploadAsync(PipeReader visitor, NetworkStream target, CancellationTokenSource end)
    {
        bool isOrderly = await CompletesAsync(async () =>
        {
            await visitor.CopyToAsync(target, end.Token);
            target.Socket.Shutdown(SocketShutdown.Send);
        });
        end.CancelAfter(isOrderly ? CloseTimeout : TimeSpan.Zero);
    }

    // Either side may reset the connection, and REALITY abandons it after every handshake.
    private static async Task<bool> CompletesAsync(Func<Task> copy)
    {
        try
        {
            await copy();
            return true;
        }
        catch (Exception error) when (error is IOException or SocketException or OperationCanceledException)
        {
            return false;
        }
    }

    private async Task<Socket?> TryConnectAsync()
    {
        try
        {
            // Some servers have an IPv6 route that leads nowhere, which would delay every handshake.
            IEnumerable<IPAddress> addresses = (await LookUpAsync()).OrderBy(address => address.AddressFamily);
            using var timeout = new CancellationTokenSource(ConnectTimeout, time);
            return await OutgoingSocket.ConnectAsync(addresses, shared.Port, timeout.Token);
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException)
        {
            LogAtIntervals(error);
            return null;
        }
    }

    // .NET runs the lookups of one name one after the other, which would limit the rate of handshakes.
    private Task<IPAddress[]> LookUpAsync()
    {
        lock (_gate)
        {
            if (_lookup is not { Addresses.IsFaulted: false } last || time.GetElapsedTime(last.StartedAt) > LookupLifetime)
            {
                _lookup = last = (System.Net.Dns.GetHostAddressesAsync(shared.Host), time.GetTimestamp());
            }

            return last.Addresses;
        }
    }

    private void LogAtIntervals(Exception error)
    {
        lock (_gate)
        {
            if (_loggedAt is not { } last || time.GetElapsedTime(last) > LogInterval)
            {
                _loggedAt = time.GetTimestamp();
                LogUnreachable(shared.Host, error.Message);
            }
        }
    }

    [LoggerMessage(LogLevel.Warning, "The REALITY target {Host} accepts no connection: {Reason}")]
    private partial void LogUnreachable(string host, string reason);
}
