using System.Net;
using System.Net.Sockets;

namespace NexaLoak.Orchestrator.Features.Health;

/// <summary>Asks a service port whether somebody is there.</summary>
/// <remarks>
/// A connection alone does not tell: the system accepts it for a process that hangs. So the probe says at once that it has nothing to say, by closing its
/// half of the connection, and waits for the service to close the other half. V2Ray does, with and without TLS, and so do web servers, and logs nothing: it
/// sees a client that went away before it began. Bytes of any kind would be an invalid request to some of them, and a line in their log at every probe.
/// </remarks>
internal static class ServiceProbe
{
    /// <summary>Connects once, waits for the service to answer or close, and closes the connection.</summary>
    public static Task<ProbeResult> AskAsync(EndPoint target, HealthOptions options, TimeProvider time, CancellationToken cancellationToken) =>
        AskAsync(target, options, time, onConnected: static () => { }, keep: null, cancellationToken);

    /// <summary>
    /// The same, and reports when it has connected, because some services are slow to close. After a timeout, <paramref name="keep"/> takes
    /// ownership of the connection.
    /// </summary>
    public static async Task<ProbeResult> AskAsync(
        EndPoint target, HealthOptions options, TimeProvider time, Action onConnected, Action<Socket>? keep,
        CancellationToken cancellationToken)
    {
        Socket? socket = null;
        try
        {
            socket = new Socket(target.AddressFamily, SocketType.Stream, ProtocolType.Unspecified);
            if (!await ConnectsAsync(socket, target, options.ProbeTimeout, time, cancellationToken))
            {
                return ProbeResult.Failure;
            }

            onConnected();
            SocketError answer = await AwaitAnswerAsync(socket, options.AnswerTimeout, time, cancellationToken);
            if (answer == SocketError.TimedOut && keep is not null)
            {
                keep(socket);
                socket = null;
            }

            // When a process ends, the kernel resets what it left unread or unaccepted, so a reset is no answer.
            return answer == SocketError.Success ? ProbeResult.Success : ProbeResult.Silence;
        }
        catch (SocketException exception)
        {
            return Classify(exception.SocketErrorCode);
        }
        finally
        {
            socket?.Dispose();
        }
    }

    /// <summary>
    /// Tests that the port listens, without the service seeing a connection: the last packet of the TCP handshake is delayed, and a reset
    /// is sent in its place. A service that hangs passes this probe.
    /// </summary>
    public static async Task<ProbeResult> AskHalfOpenAsync(
        IPEndPoint target, HealthOptions options, TimeProvider time, Action onConnected, CancellationToken cancellationToken)
    {
        const int TcpQuickAck = 12;
        try
        {
            using var socket = new Socket(target.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.LingerState = new LingerOption(enable: true, seconds: 0);
            socket.SetRawSocketOption((int)SocketOptionLevel.Tcp, TcpQuickAck, BitConverter.GetBytes(0));
            if (!await ConnectsAsync(socket, target, options.ProbeTimeout, time, cancellationToken))
            {
                return ProbeResult.Failure;
            }

            onConnected();
            return ProbeResult.Success;
        }
        catch (SocketException exception)
        {
            return Classify(exception.SocketErrorCode);
        }
    }

    /// <summary>Runs several attempts at once. The first success ends them; without one, the most favorable result counts.</summary>
    public static async Task<ProbeResult> AskAnyAsync(
        int attempts, Func<CancellationToken, Task<ProbeResult>> ask, CancellationToken cancellationToken)
    {
        using var others = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        List<ProbeResult> results = [];
        await foreach (Task<ProbeResult> attempt in Task.WhenEach(Enumerable.Range(0, attempts).Select(_ => ask(others.Token)).ToArray()))
        {
            results.Add(await attempt);
            if (results[^1] == ProbeResult.Success)
            {
                await others.CancelAsync();
                return ProbeResult.Success;
            }
        }

        return results.Contains(ProbeResult.Silence) ? ProbeResult.Silence
            : results.Contains(ProbeResult.Failure) ? ProbeResult.Failure
            : ProbeResult.Inconclusive;
    }

    private static async Task<SocketError> AwaitAnswerAsync(Socket socket, TimeSpan timeout, TimeProvider time, CancellationToken stop)
    {
        try
        {
            socket.Shutdown(SocketShutdown.Send);
            return await IsInTimeAsync(ReceiveAsync, () => socket.Poll(0, SelectMode.SelectRead), timeout, time, stop)
                ? SocketError.Success
                : SocketError.TimedOut;
        }
        catch (SocketException exception)
        {
            return exception.SocketErrorCode;
        }

        async ValueTask ReceiveAsync(CancellationToken token) => await socket.ReceiveAsync(new byte[1], token).ConfigureAwait(false);
    }

    private static Task<bool> ConnectsAsync(Socket socket, EndPoint target, TimeSpan timeout, TimeProvider time, CancellationToken stop) =>
        IsInTimeAsync(token => socket.ConnectAsync(target, token), () => socket.Poll(0, SelectMode.SelectWrite), timeout, time, stop);

    // In a process that lacks CPU, the timer can overtake an answer that came in time, so the kernel is asked before giving up.
    private static async Task<bool> IsInTimeAsync(
        Func<CancellationToken, ValueTask> step, Func<bool> isReady, TimeSpan timeout, TimeProvider time,
        CancellationToken cancellationToken)
    {
        using var abort = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            Task pending = step(abort.Token).AsTask();
            await pending.WaitAsync(timeout, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!pending.IsCompleted && !cancellationToken.IsCancellationRequested && !isReady())
            {
                await abort.CancelAsync();
            }

            await pending;
            return true;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }

    /// <summary>
    /// A lack of sockets or ports here says nothing about the other side. A missing route counts like a timeout, because routers report
    /// one when the other side's network is down.
    /// </summary>
    internal static ProbeResult Classify(SocketError error) => error is SocketError.ConnectionRefused or SocketError.ConnectionReset
        or SocketError.ConnectionAborted or SocketError.TimedOut or SocketError.HostUnreachable or SocketError.HostDown
        or SocketError.NetworkUnreachable
        ? ProbeResult.Failure
        : ProbeResult.Inconclusive;
}
