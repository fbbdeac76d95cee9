using System.Net.Sockets;

namespace NexaLoak.Orchestrator.Features.Subscriptions.Site;

/// <summary>Detects a site that runs but does not answer.</summary>
internal static class SiteLiveness
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    // A site that only lacks CPU answers long before, and a restart would break its handshakes.
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromMinutes(1);

    /// <summary>Completes when the site at a Unix socket has left a probe unanswered.</summary>
    public static async Task WaitForHangAsync(string path, TimeProvider time, CancellationToken cancellationToken)
    {
        do
        {
            await Task.Delay(Interval, time, cancellationToken);
        } while (!await HangsAsync(path, time, cancellationToken));
    }

    private static async Task<bool> HangsAsync(string path, TimeProvider time, CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(AnswerTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        try
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), either.Token);
            socket.Shutdown(SocketShutdown.Send);
            await socket.ReceiveAsync(new byte[1], either.Token);
            return false;
        }
        catch (SocketException)
        {
            // The site has ended, which its supervisor sees, or a burst has filled its queue.
            return false;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return true;
        }
    }
}
