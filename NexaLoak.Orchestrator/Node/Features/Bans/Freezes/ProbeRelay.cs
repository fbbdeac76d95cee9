using System.Net;
using System.Net.Sockets;
using System.Text;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Xray.Profiles;

namespace NexaLoak.Orchestrator.Features.Bans.Freezes;

/// <summary>
/// Passes apps' probes on to their site, and pads the answers. It never answers itself, so a server without Internet access still fails
/// them. The padding is a header, because apps read no body.
/// </summary>
/// <param name="site">Leads to the probed site.</param>
/// <param name="beginProbe">Returns the padding for a client; <c>null</c> to fail its probe.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">Gets the connections that break.</param>
internal sealed partial class ProbeRelay(EndPoint site, Func<IPEndPoint, Task<int?>> beginProbe, TimeProvider time, ILogger logger)
{
    private const int BufferBytes = 2048;

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(15);

    // Xray pauses only after its last probe has ended, so failing as slowly as a frozen path saves almost a third of its probes.
    private static readonly TimeSpan FailureDelay = TimeSpan.FromSeconds(5);

    private static readonly byte[] ProbePath = Encoding.ASCII.GetBytes($" {new Uri(ProfilePlan.ProbeUrl).AbsolutePath}");
    private static readonly byte[] Filler = [.. Enumerable.Repeat((byte)'x', 8 << 10)];

    /// <summary>Serves and closes a connection from the engine, which begins with a PROXY header.</summary>
    public async Task ServeAsync(Socket connection, CancellationToken cancellationToken)
    {
        await using var client = new NetworkStream(connection, ownsSocket: true);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(AnswerTimeout);
        try
        {
            await RelayAsync(client, deadline);
        }
        catch (Exception error) when (error is IOException or SocketException or OperationCanceledException)
        {
            LogBroken(error.Message);
        }
    }

    private async Task RelayAsync(Stream client, CancellationTokenSource deadline)
    {
        CancellationToken token = deadline.Token;
        Memory<byte> received = await ReadLinesAsync(client, count: 2, token);
        VisitorLine header = VisitorLine.Read(received) ?? throw new IOException("The PROXY header is incomplete.");
        Memory<byte> request = received[header.Bytes.Length..];
        await using Stream server = await LocalSocket.ConnectAsync(site, token, request);
        Task upload = client.CopyToAsync(server, BufferBytes, token);
        Task download = AnswerAsync();
        Task first = await Task.WhenAny(upload, download);
        await deadline.CancelAsync();
        await Task.WhenAll(upload, download).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first;

        async Task AnswerAsync()
        {
            Memory<byte> answer = await ReadLinesAsync(server, count: 1, token);
            if ((header.Source is { } source && request.Span.IndexOf(ProbePath) >= 0 ? await beginProbe(source) : 0) is { } padding)
            {
                await WritePaddedAsync(client, answer, padding, token);

                // The engine closes the connection when it is idle.
                deadline.CancelAfter(Timeout.InfiniteTimeSpan);
                await server.CopyToAsync(client, BufferBytes, token);
            }
            else
            {
                await Task.Delay(FailureDelay, time, token);
            }
        }
    }

    private static async Task WritePaddedAsync(Stream client, Memory<byte> answer, int padding, CancellationToken cancellationToken)
    {
        if (padding > 0 && answer.Span.IndexOf("\r\n"u8) is > 0 and var statusLength)
        {
            await client.WriteAsync((byte[])[.. answer.Span[..statusLength], .. "\r\nPadding: "u8], cancellationToken);
            for (; padding > 0; padding -= Filler.Length)
            {
                await client.WriteAsync(Filler.AsMemory(0, Math.Min(padding, Filler.Length)), cancellationToken);
            }

            answer = answer[statusLength..];
        }

        await client.WriteAsync(answer, cancellationToken);
    }

    // Reads until the lines are complete, or the buffer is full.
    private static async Task<Memory<byte>> ReadLinesAsync(Stream stream, int count, CancellationToken cancellationToken)
    {
        byte[] buffer = new byte[BufferBytes];
        int length = 0;
        while (length < buffer.Length && buffer.AsSpan(0, length).Count((byte)'\n') < count)
        {
            length += await stream.ReadAtLeastAsync(buffer.AsMemory(length), 1, throwOnEndOfStream: true, cancellationToken);
        }

        return buffer.AsMemory(0, length);
    }

    [LoggerMessage(LogLevel.Debug, "The connection of a relayed probe broke: {Reason}")]
    private partial void LogBroken(string reason);
}
