using System.Net;
using System.Net.Security;
using System.Net.Sockets;

namespace NexaLoak.Orchestrator.Features.Vpn.Rollouts;

/// <summary>Requests a subscription URL from one server, as an app does.</summary>
internal static class SubscriptionCheck
{
    private const string Subject = "the subscription URL that users hold";

    /// <summary>Separate results for the response and the certificate, so that an untrusted one does not hide the other.</summary>
    public static async Task<EndToEndResult[]> RunAsync(Uri url, IPAddress server, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var errors = SslPolicyErrors.None;
        using var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            ActivityHeadersPropagator = null,
            ConnectCallback = ConnectAsync,
        };

        // The request goes only to this server itself.
        handler.SslOptions.RemoteCertificateValidationCallback = (_, certificate, _, found) =>
        {
            errors = found;
            return certificate is not null;
        };
        using var http = new HttpClient(handler) { Timeout = timeout };
        http.DefaultRequestHeaders.UserAgent.ParseAdd(SubscriptionQuery.OwnAgent);
        bool answers;
        try
        {
            // An exit node that reaches no voter asks the app to retry. A decoy site sends neither header.
            using HttpResponseMessage response = await http.GetAsync(url, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
            answers = response.Headers.Contains("subscription-userinfo") || response.Headers.RetryAfter is not null;
        }
        catch (Exception error) when (error is HttpRequestException or TaskCanceledException && !cancellationToken.IsCancellationRequested)
        {
            answers = false;
        }

        string defect = errors switch
        {
            SslPolicyErrors.RemoteCertificateChainErrors => "is not valid: it is expired or untrusted, or lacks its intermediates",
            SslPolicyErrors.RemoteCertificateNameMismatch => "is not valid for its name",
            _ => "is not valid",
        };
        return
        [
            new("", "subscription", answers ? "" : $"{Subject} gives no subscription on port {url.Port}"),
            new("", "subscription certificate", errors == SslPolicyErrors.None ? "" : $"the certificate of {Subject} {defect}"),
        ];

        async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellation)
        {
            var socket = new Socket(server.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            try
            {
                await socket.ConnectAsync(server, url.Port, cancellation);
                return new NetworkStream(socket, ownsSocket: true);
            }
            catch
            {
                socket.Dispose();
                throw;
            }
        }
    }
}
