using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using NexaLoak.Orchestrator.Features.Bans.Page;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Probe;

/// <summary>
/// Tries a server as its users do, and tells what is in the way. A block in wide use lets connections open, shows a short page, and then freezes: so a whole transfer has to come through,
/// in both directions, and several at once.
/// </summary>
internal sealed class TransferCheck(PageAddress page, string otherName = PageAddress.OtherName)
{
    private const int AtOnce = 4;

    // Somebody refuses there, or answers: either way packets pass.
    private static readonly int[] OtherPorts = [80, 22];
    private static readonly TimeSpan TransferPatience = TimeSpan.FromSeconds(15);

    /// <summary>Tries a server once. With <paramref name="onlyConnects"/>, it sends nothing.</summary>
    public async Task<(ReachClass Reach, string Evidence)> TryAsync(
        IPEndPoint server, bool onlyConnects, CancellationToken cancellationToken)
    {
        Socket? socket = await PageConnection.ConnectAsync(server, cancellationToken);
        if (socket is null && !await PassesAsync(server.Address, cancellationToken))
        {
            return (ReachClass.Dark, "all connections fail");
        }

        // A block of the address may have ended between the two tests.
        socket ??= await PageConnection.ConnectAsync(server, cancellationToken);
        if (socket is null)
        {
            return (ReachClass.Port, string.Create(CultureInfo.InvariantCulture, $"port {server.Port} is blocked, other ports are open"));
        }

        if (onlyConnects)
        {
            socket.Dispose();
            return (ReachClass.Ok, "");
        }

        await using PageConnection? connection = await PageConnection.SecureAsync(socket, page, page.Name, mustBeTrusted: false, cancellationToken);
        if (connection is null)
        {
            await using PageConnection? other = await OpenAsync(server, otherName, cancellationToken);
            return other is null
                ? (ReachClass.Dark, "connections open, but carry no data")
                : (ReachClass.Name, $"SNI {page.Name} is blocked, another name works");
        }

        PageAnswer answer = await connection.AskAsync(
            "GET", page, ObserversPage.Download, ReadOnlyMemory<byte>.Empty, TransferPatience, cancellationToken);
        if (answer.Status != 200)
        {
            return (
                ReachClass.Unknown,
                answer.Status == 0
                    ? "the server has no probe endpoint"
                    : string.Create(CultureInfo.InvariantCulture, $"the probe endpoint returned status {answer.Status}")
            );
        }

        return answer is not ({ Body.Length: ObserversPage.DownloadBytes } or { Body.Length: ObserversPage.Length, IsStalled: false })
            ? (ReachClass.Frozen, string.Create(CultureInfo.InvariantCulture, $"stalled after {answer.Body.Length} bytes"))
            : await TryMoreAsync(server, cancellationToken);
    }

    private async Task<(ReachClass Reach, string Evidence)> TryMoreAsync(IPEndPoint server, CancellationToken cancellationToken)
    {
        await using (PageConnection? upload = await OpenAsync(server, page.Name, cancellationToken))
        {
            PageAnswer? answer = upload is null ? null
                : await upload.AskAsync("POST", page, "", new byte[ObserversPage.UploadBytes], TransferPatience, cancellationToken);
            if (answer is null || Encoding.ASCII.GetString(answer.Body) != ObserversPage.UploadBytes.ToString(CultureInfo.InvariantCulture))
            {
                return (ReachClass.Frozen, "stalled during upload");
            }
        }

        PageConnection?[] several = await Task.WhenAll(Enumerable.Range(0, AtOnce).Select(_ => OpenAsync(server, page.Name, cancellationToken)));
        int opened = several.Count(connection => connection is not null);
        foreach (PageConnection? connection in several)
        {
            await (connection?.DisposeAsync() ?? ValueTask.CompletedTask);
        }

        return opened == AtOnce
            ? (ReachClass.Ok, "")
            : (ReachClass.Policed, string.Create(CultureInfo.InvariantCulture, $"{opened} of {AtOnce} parallel connections opened"));
    }

    /// <summary>Connects under a name; <c>null</c> if that fails.</summary>
    public async Task<PageConnection?> OpenAsync(IPEndPoint server, string name, CancellationToken cancellationToken) =>
        await PageConnection.ConnectAsync(server, cancellationToken) is { } socket
            ? await PageConnection.SecureAsync(socket, page, name, mustBeTrusted: false, cancellationToken)
            : null;

    private static async Task<bool> PassesAsync(IPAddress address, CancellationToken cancellationToken)
    {
        foreach (int port in OtherPorts)
        {
            using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            patience.CancelAfter(TimeSpan.FromSeconds(3));
            try
            {
                await socket.ConnectAsync(address, port, patience.Token);
                return true;
            }
            catch (SocketException refusal) when (refusal.SocketErrorCode == SocketError.ConnectionRefused)
            {
                return true;
            }
            catch (Exception error) when (error is SocketException || (error is OperationCanceledException && !cancellationToken.IsCancellationRequested))
            {
                // Neither passes nor refuses: the next one may.
            }
        }

        return false;
    }
}
