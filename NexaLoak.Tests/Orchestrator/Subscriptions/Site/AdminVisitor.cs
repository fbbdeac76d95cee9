using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using NexaLoak.Orchestrator;

namespace NexaLoak.Tests.Orchestrator.Subscriptions.Site;

internal static class AdminVisitor
{
    public const string Name = "office.example.com";

    /// <summary>A client that takes the first address that accepts a connection, as curl does, and checks the certificate's name.</summary>
    public static HttpClient Create(params IPAddress[] addresses)
    {
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            ConnectCallback = async (connection, cancellation) =>
            {
                for (int next = 0; ; next++)
                {
                    try
                    {
                        return await LocalSocket.ConnectAsync(new IPEndPoint(addresses[next], connection.DnsEndPoint.Port), cancellation);
                    }
                    catch (SocketException) when (next + 1 < addresses.Length)
                    {
                        // The last address's error is the result.
                    }
                }
            },
        };
        handler.SslOptions.RemoteCertificateValidationCallback = (_, _, _, errors) =>
            !errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch);

        // Without a reused connection, the client repeats no request by itself.
        return new HttpClient(handler) { Timeout = Eventually.Limit, DefaultRequestHeaders = { ConnectionClose = true } };
    }
}
