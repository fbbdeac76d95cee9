using System.Globalization;
using System.Net.Http.Headers;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Webhooks;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Webhooks;

/// <summary>Posts a webhook's events, one at a time. Thread-safe.</summary>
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
            ConnectCallback = OutgoingSocket.OpenAsync,
            PooledConnectionLifetime = TimeSpan.FromMinutes(5),
        }
    )
    {
        Timeout = TimeSpan.FromSeconds(15),
    };

    /// <summary>Whether the text fits in a header.</summary>
    public static bool IsSecret(string text) => text.Length > 0 && FleetRules.IsText(text) && text.All(char.IsAscii);

    /// <summary>Sends the events that are due, until the batch's time is over.</summary>
    /// <returns>The command that records the outcome; <c>null</c> if no event was due.</returns>
    public async Task<Command?> SendAsync(string name, FleetData fleet, CancellationToken cancellationToken)
    {
        (Webhook hook, long started) = (fleet.Webhooks[name], time.GetTimestamp());
        var round = new DeliveryRound(name, hook, time.GetUtcNow().ToUnixTimeMilliseconds());
        bool tracksEvents = WebhookCommands.TracksEvents(fleet);
        foreach (WebhookEvent item in round.Events)
        {
            (string? error, bool isOutage) = await TrySendAsync(name, item, fleet, cancellationToken);
            if (error is null)
            {
                round.Accept(item);
            }
            else if (isOutage || !tracksEvents)
            {
                round.Interrupt(item, error);
            }
            else
            {
                round.Reject(item, error);
            }

            if (time.GetElapsedTime(started) >= BatchTime)
            {
                break;
            }
        }

        ReportAttempts report = round.Report;
        return report.Accepted.Count + report.Failed.Count == 0 ? null
            : tracksEvents ? new Command { ReportAttempts = report }
            : new Command
            {
                ReportDelivery = new()
                {
                    Name = name,
                    Delivered = report.Accepted.LastOrDefault(),
                    Error = report.Error,
                },
            };
    }

    /// <inheritdoc/>
    public void Dispose() => _http.Dispose();

    private async Task<(string? Error, bool IsOutage)> TrySendAsync(
        string name,
        WebhookEvent item,
        FleetData fleet,
        CancellationToken cancellationToken
    )
    {
        if (secrets.Read(Webhook.SecretName(name)) is not { } secret || !IsSecret(secret))
        {
            return ("The secret is missing or invalid. Run 'nexaloak admin webhooks set' again.", true);
        }

        try
        {
            string body = format.Write(item, fleet, item.Failures);
            int status = await PostAsync(fleet.Webhooks[name].Settings.Url, secret, item.Id, body, cancellationToken);
            return (status is >= 200 and <= 299 ? null : $"The receiver answered HTTP {status}.", status is 429 or > 501);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return ($"The receiver did not answer within {_http.Timeout.TotalSeconds:0} s.", true);
        }
        catch (Exception error) when (error is HttpRequestException or OperatorException)
        {
            return (FleetRules.ToText($"The request failed: {error.GetBaseException().Message}"), true);
        }
    }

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
