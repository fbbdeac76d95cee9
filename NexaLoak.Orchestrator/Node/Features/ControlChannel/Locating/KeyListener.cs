using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using NexaLoak.Orchestrator.Features.ControlChannel.Exit;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Locating;

/// <summary>A port that only proves this server's key, in a TLS handshake with callers that know the fleet's secret server name.</summary>
internal sealed partial class KeyListener : IAsyncDisposable
{
    private const int ConcurrentHandshakes = 8;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(4);

    private readonly CancellationTokenSource _closed = new();
    private readonly TcpListener _listener;
    private readonly X509Certificate2 _key;
    private readonly string[] _names;

    /// <exception cref="SocketException">The port can't be opened.</exception>
    public KeyListener(IPEndPoint port, ExitSite site, Action<IPAddress> onCall, TimeProvider time, ILogger logger)
    {
        _names = [.. LinkAuthority.Read(site.AuthorityFile).Names.Select(SecretServerName.Of)];
        _key = LinkKey.Read(site.KeyFile);
        _listener = new TcpListener(port);
        _listener.Start();
        Completion = Task.WhenAll(Enumerable.Range(0, ConcurrentHandshakes).Select(_ => ServeAsync(onCall, time, logger)));
    }

    /// <summary>Ends when the port is closed, or fails with it. The owner must observe it.</summary>
    public Task Completion { get; }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _closed.CancelAsync();
        await Completion.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _listener.Dispose();
        _key.Dispose();
        _closed.Dispose();
    }

    private async Task ServeAsync(Action<IPAddress> onCall, TimeProvider time, ILogger logger)
    {
        while (!_closed.IsCancellationRequested)
        {
            try
            {
                using Socket socket = await _listener.AcceptSocketAsync(_closed.Token);
                IPAddress caller = ((IPEndPoint)socket.RemoteEndPoint!).Address;
                using var timeout = new CancellationTokenSource(Timeout, time);
                using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, _closed.Token);
                await using var stream = new SslStream(new NetworkStream(socket));
                await stream.AuthenticateAsServerAsync(
                    (_, hello, _, _) => ValueTask.FromResult(OptionsFor(hello)),
                    state: null,
                    either.Token
                );
                onCall(caller);
            }
            catch (Exception error) when (error is IOException or AuthenticationException or OperationCanceledException)
            {
                LogNoHandshake(logger, error.Message);
            }
        }
    }

    private SslServerAuthenticationOptions OptionsFor(SslClientHelloInfo hello) =>
        _names.Contains(hello.ServerName)
            ? new SslServerAuthenticationOptions
            {
                ServerCertificate = _key,
                EnabledSslProtocols = SslProtocols.Tls13,
                AllowTlsResume = false,
            }
            : throw new AuthenticationException("The client did not send the expected TLS server name (SNI).");

    [LoggerMessage(LogLevel.Debug, "A call to the fleet port ended without a handshake: {Reason}")]
    private static partial void LogNoHandshake(ILogger logger, string reason);
}
