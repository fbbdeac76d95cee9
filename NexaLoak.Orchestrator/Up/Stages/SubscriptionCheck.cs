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

    /// <summary>The subscription's links; or why it can't be used, and what to do.</summary>
    /// <remarks>It does not resolve the domain: a resolver would cache that the new name does not exist yet.</remarks>
    public static async Task<(string[] Links, string? Problem)> FetchAsync(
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
            string[] links = LinksIn(await http.GetByteArrayAsync(subscription, cancellationToken));
            return (links, links.Length > 0 ? null : $"the answer has no links. {networkRemedy}");
        }
        catch (HttpRequestException error)
        {
            Exception cause = error.GetBaseException();
            return ([], $"{cause.Message.TrimEnd('.')}. {(cause is AuthenticationException ? CertificateRemedy : networkRemedy)}");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return ([], $"no answer within {Timeout.TotalSeconds:0} s. {networkRemedy}");
        }
    }

    /// <summary>The links of an answer in Base64. The decoy site has none.</summary>
    public static string[] LinksIn(byte[] body)
    {
        string text = Base64.IsValid(body) ? Encoding.UTF8.GetString(Convert.FromBase64String(Encoding.ASCII.GetString(body))) : "";
        return [.. text.Split('\n').Where(line => line.Contains("://", StringComparison.Ordinal))];
    }
}
