using System.Buffers.Text;
using System.Net;
using System.Text;

namespace NexaLoak.Orchestrator.Up.Stages;

/// <summary>Fetches a subscription from one server as an app does, and validates the certificate.</summary>
internal static class SubscriptionCheck
{
    private const int MaxBytes = 4 << 20;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>Why the subscription can't be used; <c>null</c> if it has links.</summary>
    /// <remarks>It does not resolve the domain: a resolver would cache that the new name does not exist yet.</remarks>
    public static async Task<string?> ProblemOfAsync(Uri subscription, IPAddress server, CancellationToken cancellationToken)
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
            return HasLinks(await http.GetByteArrayAsync(subscription, cancellationToken)) ? null : "the answer has no links";
        }
        catch (HttpRequestException error)
        {
            return error.GetBaseException().Message.TrimEnd('.');
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return $"no answer within {Timeout.TotalSeconds:0} s";
        }
    }

    /// <summary>Whether an answer is a list of links in Base64, and not the decoy site.</summary>
    public static bool HasLinks(byte[] body) =>
        Base64.IsValid(body)
        && Encoding.UTF8.GetString(Convert.FromBase64String(Encoding.ASCII.GetString(body))).Contains("://", StringComparison.Ordinal);
}
