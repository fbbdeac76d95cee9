using System.Buffers.Text;
using System.Net;
using System.Security.Authentication;
using System.Text;

namespace NexaLoak.Orchestrator.Up.Stages;

/// <summary>Fetches a subscription from one server as an app does, and validates the certificate.</summary>
internal static class SubscriptionCheck
{
    private const int MaxBytes = 4 << 20;
    private const string CertificateRemedy =
        "Check this machine's clock, and that it trusts the authority that issued the fleet's certificate. Users' apps must trust it too.";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>Why the subscription can't be used, and what to do; <c>null</c> if it has links.</summary>
    /// <remarks>It does not resolve the domain: a resolver would cache that the new name does not exist yet.</remarks>
    public static async Task<string?> ProblemOfAsync(
        Uri subscription,
        IPAddress server,
        string networkRemedy,
        CancellationToken cancellationToken
    )
    {
        using var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            ActivityHeadersPropagator = null,
            ConnectCallback = (context, cancellation) =>
                LocalSocket.ConnectAsync(new IPEndPoint(server, context.DnsEndPoint.Port), cancellation),
        };
        using var http = new HttpClient(handler) { Timeout = Timeout, MaxResponseContentBufferSize = MaxBytes };
        try
        {
            return HasLinks(await http.GetByteArrayAsync(subscription, cancellationToken))
                ? null
                : $"the answer has no links. {networkRemedy}";
        }
        catch (HttpRequestException error)
        {
            Exception cause = error.GetBaseException();
            return $"{cause.Message.TrimEnd('.')}. {(cause is AuthenticationException ? CertificateRemedy : networkRemedy)}";
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return $"no answer within {Timeout.TotalSeconds:0} s. {networkRemedy}";
        }
    }

    /// <summary>Whether an answer is a list of links in Base64, and not the decoy site.</summary>
    public static bool HasLinks(byte[] body) =>
        Base64.IsValid(body)
        && Encoding.UTF8.GetString(Convert.FromBase64String(Encoding.ASCII.GetString(body))).Contains("://", StringComparison.Ordinal);
}
