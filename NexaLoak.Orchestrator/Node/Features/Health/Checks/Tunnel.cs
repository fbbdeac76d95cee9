using System.Net;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>A SOCKS port of the <see cref="CheckClient"/>, which leads through one inbound of this server.</summary>
internal sealed class Tunnel(IPEndPoint socks, string password)
{
    private static readonly HealthOptions ProbeTimeouts = new() { AnswerTimeout = TimeSpan.FromSeconds(1) };

    /// <summary>Sends a GET request on a new connection, and waits for the response's headers.</summary>
    /// <param name="target">The URL.</param>
    /// <param name="address">Connects to this address instead of letting the server resolve the URL's host.</param>
    /// <param name="timeout">How long to wait.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task<TunnelReply> GetAsync(Uri target, IPAddress? address, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var handler = new SocketsHttpHandler
        {
            Proxy = new WebProxy($"socks5://{socks}") { Credentials = new NetworkCredential(ClientConfiguration.SocksUser, password) },
            AllowAutoRedirect = false,
            ActivityHeadersPropagator = null,
            ConnectTimeout = timeout + timeout,
            MaxResponseDrainSize = 0,
        };
        using var http = new HttpClient(handler) { Timeout = timeout };
        using var request = new HttpRequestMessage(
            HttpMethod.Get, address is null ? target : new UriBuilder(target) { Host = address.ToString() }.Uri);
        (request.Headers.Host, request.Headers.ConnectionClose) = (target.Authority, true);
        try
        {
            using HttpResponseMessage response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            return new TunnelReply((int)response.StatusCode, IsInvalid: false);
        }
        catch (HttpRequestException error)
        {
            return new TunnelReply(
                Status: 0,
                error.HttpRequestError is HttpRequestError.InvalidResponse
                    || error.InnerException is System.Security.Authentication.AuthenticationException);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new TunnelReply(Status: 0, IsInvalid: false);
        }
    }

    /// <summary>Whether the client itself answers.</summary>
    public async Task<bool> IsAliveAsync(TimeProvider time, CancellationToken cancellationToken) =>
        await ServiceProbe.AskAsync(socks, ProbeTimeouts, time, cancellationToken) == ProbeResult.Success;
}
