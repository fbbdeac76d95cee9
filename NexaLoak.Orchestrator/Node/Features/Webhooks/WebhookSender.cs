using System.Globalization;
using System.Net.Http.Headers;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Webhooks;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Webhooks;

/// <summary>Posts the head of a webhook's queue, in order. Thread-safe.</summary>
internal sealed class WebhookSender(IFleetSecrets secrets, IWebhookFormat format, TimeProvider time) : IDisposable
{
    // A batch needs one log entry, and is what a new leader may send again.
    private static readonly TimeSpan BatchTime = TimeSpan.FromSeconds(1);

    // A redirect would take the secret to another host.
    private readonly HttpClient _http = new(
        new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseCookies = false,
            PooledConnectionLifetime = TimeSpan.FromMinutes(5),
        }
    )
    {
        Timeout = TimeSpan.FromSeconds(15),
    };

    /// <summary>Whether the text fits in a header.</summary>
    public static bool IsSecret(string text) => text.Length > 0 && FleetRules.IsText(text) && text.All(char.IsAscii);

    /// <summary>Sends events until one fails or the batch's time is over.</summary>
    public async Task<ReportDelivery> SendAsync(string name, FleetData fleet, CancellationToken cancellationToken)
    {
        (Webhook hook, long started) = (fleet.Webhooks[name], time.GetTimestamp());
        var report = new ReportDelivery { Name = name };
        if (secrets.Read(Webhook.SecretName(name)) is not { } secret || !IsSecret(secret))
        {
            report.Error = "The secret is missing or invalid. Run 'nexaloak webhooks set' again.";
            return report;
        }

        try
        {
            foreach (WebhookEvent item in hook.Queue.TakeWhile((_, index) => index == 0 || time.GetElapsedTime(started) < BatchTime))
            {
                string body = format.Write(item, fleet, report.Delivered == 0 ? hook.Failures : 0);
                int status = await PostAsync(hook.Settings.Url, secret, item.Id, body, cancellationToken);
                if (status is < 200 or > 299)
                {
                    (report.Error, report.IsRejected) = (
                        $"The receiver answered HTTP {status}.",
                        status is 400 or 404 or 409 or 422 or 500
                    );
                    break;
                }

                report.Delivered = item.Id;
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            report.Error = $"The receiver did not answer within {_http.Timeout.TotalSeconds:0} s.";
        }
        catch (Exception error) when (error is HttpRequestException or OperatorException)
        {
            report.Error = FleetRules.ToText($"The request failed: {error.GetBaseException().Message}");
        }

        return report;
    }

    /// <inheritdoc/>
    public void Dispose() => _http.Dispose();

    private async Task<int> PostAsync(string url, string secret, ulong id, string body, CancellationToken cancellationToken)
    {
        try
        {
            return await AttemptAsync();
        }
        catch (HttpRequestException error) when (error.InnerException is IOException)
        {
            // A healthy receiver may close a connection just as it is reused.
            return await AttemptAsync();
        }

        async Task<int> AttemptAsync()
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, url);
            request.Content = new StringContent(body, new MediaTypeHeaderValue("application/json"));
            request.Headers.Add("User-Agent", "nexaloak");
            request.Headers.Add("X-Webhook-Secret", secret);
            request.Headers.Add("X-Webhook-Id", id.ToString(CultureInfo.InvariantCulture));
            using HttpResponseMessage response = await _http.SendAsync(
                request,
                HttpCompletionOption.ResponseHeadersRead,
                cancellationToken
            );
            return (int)response.StatusCode;
        }
    }
}
