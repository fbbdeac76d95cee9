using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace NexaLoak.Orchestrator.Providers.Clouds;

/// <summary>Sends requests to a provider's API, and tells apart what can go wrong.</summary>
/// <param name="entry">The provider's entry in the cloud config.</param>
/// <param name="http">Sends the requests.</param>
/// <param name="time">The clock.</param>
/// <param name="judge">What an error means, by the request's method and path, and the response's status and JSON object.</param>
internal sealed class CloudConnection(
    CloudEntry entry, HttpClient http, TimeProvider time, Func<HttpMethod, string, HttpStatusCode, JsonElement, CloudVerdict> judge)
{
    private const int LongestReason = 200;
    private const int MaxPages = 1_000;
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan FirstPoll = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan MaxPoll = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ActionTimeout = TimeSpan.FromMinutes(1);

    private readonly RateLimitGate _gate = new(time);

    /// <summary>Fingerprint of the API and the token.</summary>
    public string Account { get; } = CloudMark.Fingerprint($"{entry.Api} {entry.Token}");

    /// <summary>The provider's catalog. A rejected change clears it, because the catalog may have been the cause.</summary>
    public CatalogCache Catalog { get; } = new(time);

    /// <summary>Polls an action of the provider's at growing intervals, for about a minute, and returns its last state.</summary>
    public async Task<T> PollAsync<T>(T action, string path, JsonTypeInfo<T> type, Func<T, bool> isRunning, CancellationToken cancellation)
    {
        try
        {
            long started = time.GetTimestamp();
            for (TimeSpan delay = FirstPoll; isRunning(action) && time.GetElapsedTime(started) < ActionTimeout; delay *= 2)
            {
                await Task.Delay(delay < MaxPoll ? delay : MaxPoll, time, cancellation).ConfigureAwait(false);
                action = await GetAsync(path, type, cancellation).ConfigureAwait(false);
            }

            return action;
        }
        catch (CloudException error)
        {
            // Any other kind would claim that nothing was done.
            throw new CloudException(CloudFailure.Transient, error.Message, error.RetryAfter, error);
        }
    }

    /// <summary>Asks for something.</summary>
    public Task<T> GetAsync<T>(string path, JsonTypeInfo<T> type, CancellationToken cancellationToken) => SendAsync(HttpMethod.Get, path, null, type, cancellationToken);

    /// <summary>Reads all pages of a list. The path must have a query.</summary>
    public async Task<List<T>> GetPagesAsync<T>(string path, JsonTypeInfo<T> type, CancellationToken cancellation)
        where T : class, ICloudPage
    {
        List<T> pages = [await GetAsync(path, type, cancellation).ConfigureAwait(false)];
        while (pages[^1].NextQuery(pages.Count) is { } next)
        {
            pages.Add(pages.Count < MaxPages
                ? await GetAsync($"{path}&{next}", type, cancellation).ConfigureAwait(false)
                : throw Malformed($"a list has more than {MaxPages} pages."));
        }

        return pages;
    }

    /// <summary>The same through <see cref="Catalog"/>.</summary>
    public Task<List<T>> GetCatalogAsync<T>(string path, JsonTypeInfo<T> type, CancellationToken cancellation)
        where T : class, ICloudPage => Catalog.GetAsync(path, _ => GetPagesAsync(path, type, cancellation));

    /// <summary>Has something made.</summary>
    public Task<T> PostAsync<T>(string path, JsonObject body, JsonTypeInfo<T> type, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Post, path, body, type, cancellationToken);

    /// <summary>Starts an action on a resource; <c>null</c> if the resource does not exist.</summary>
    public async Task<T?> PostIfExistsAsync<T>(string path, JsonObject body, JsonTypeInfo<T> type, CancellationToken cancellation)
        where T : class
    {
        (HttpStatusCode status, byte[] reply) =
            await ExchangeAsync(HttpMethod.Post, path, body, mayBeMissing: true, cancellation).ConfigureAwait(false);
        return status == HttpStatusCode.NotFound ? null : Read(reply, type);
    }

    /// <summary>Deletes something. What is not there counts as deleted.</summary>
    public async Task DeleteAsync(string path, CancellationToken cancellationToken)
    {
        if (await SendDeleteAsync(path, cancellationToken).ConfigureAwait(false) is not null)
        {
            throw Malformed("a deletion has no content, but the status is 200.");
        }
    }

    /// <summary>The same, where the API confirms a deletion with a body.</summary>
    /// <returns>That body; <c>null</c> if there is none.</returns>
    public async Task<T?> DeleteAsync<T>(string path, JsonTypeInfo<T> confirmation, CancellationToken cancellationToken)
        where T : class =>
        await SendDeleteAsync(path, cancellationToken).ConfigureAwait(false) is { } body ? Read(body, confirmation) : null;

    /// <summary>The failure for a response that breaks the API's contract. The reason may quote the body.</summary>
    public CloudException Malformed(string reason) =>
        new(CloudFailure.Transient, $"{entry.Name} returned an invalid API response: {Clean(reason)}");

    /// <summary>The failure for a provider's refusal, with its cause and remedy.</summary>
    /// <param name="what">What the provider did, to follow its name.</param>
    /// <param name="verdict">What the refusal means; without a kind, it is transient.</param>
    /// <param name="retryAfter">How long the provider asked to wait.</param>
    public CloudException Refusal(string what, CloudVerdict verdict, TimeSpan? retryAfter = null)
    {
        string reason = Clean(verdict.Reason);
        string remedy = verdict.Remedy.Length > 0 ? verdict.Remedy : verdict.Failure switch
        {
            CloudFailure.Unauthorized => "Check the token in the cloud config, and its permissions",
            CloudFailure.Quota => "Check the account's limits and balance at the provider",
            _ => "",
        };
        string cause = $"{entry.Name} {what}{(reason.Length > 0 ? $": {reason}" : "")}";
        string message = remedy.Length > 0 ? $"{cause.TrimEnd('.', '!')}. {remedy}" : cause;
        return new CloudException(verdict.Failure ?? CloudFailure.Transient, message, retryAfter) { Scope = verdict.Scope };
    }

    // Returns the body of a 200, which alone confirms nothing: proxies and maintenance pages answer with it too.
    private async Task<byte[]?> SendDeleteAsync(string path, CancellationToken cancellationToken)
    {
        (HttpStatusCode status, byte[] body) =
            await ExchangeAsync(HttpMethod.Delete, path, null, mayBeMissing: true, cancellationToken).ConfigureAwait(false);
        return status == HttpStatusCode.OK ? body : null;
    }

    private async Task<T> SendAsync<T>(HttpMethod method, string path, JsonObject? content, JsonTypeInfo<T> type, CancellationToken cancellationToken)
    {
        (_, byte[] body) = await ExchangeAsync(method, path, content, mayBeMissing: false, cancellationToken).ConfigureAwait(false);
        return Read(body, type);
    }

    private T Read<T>(byte[] body, JsonTypeInfo<T> type)
    {
        try
        {
            return ProviderJson.Read(body, type);
        }
        catch (JsonException error)
        {
            throw Malformed(error.Message);
        }
    }

    private string Clean(string reason) =>
        Fleet.FleetRules.ToText(reason.Replace(entry.Token, "…", StringComparison.Ordinal), LongestReason);

    private async Task<(HttpStatusCode Status, byte[] Body)> ExchangeAsync(
        HttpMethod method, string path, JsonObject? content, bool mayBeMissing, CancellationToken cancellationToken)
    {
        if (_gate.Remaining is { } wait)
        {
            throw new CloudException(CloudFailure.Busy, $"{entry.Name} has reported that its rate limit is exceeded (status 429)", wait);
        }

        using var request = new HttpRequestMessage(method, new Uri(entry.Api, path));
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", entry.Token);

        // Without a body .NET would send a request again by itself when the other end closes in silence.
        request.Content = method == HttpMethod.Get ? null : new StringContent(content?.ToJsonString() ?? "{}", Encoding.UTF8, "application/json");
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        patience.CancelAfter(Patience);
        try
        {
            using HttpResponseMessage answer = await http.SendAsync(request, patience.Token).ConfigureAwait(false);
            byte[] body = await answer.Content.ReadAsByteArrayAsync(patience.Token).ConfigureAwait(false);
            return answer.IsSuccessStatusCode || (mayBeMissing && answer.StatusCode == HttpStatusCode.NotFound)
                ? (answer.StatusCode, body)
                : throw Rejection(method, path, answer, body);
        }
        catch (Exception error) when (error is HttpRequestException or IOException || (error is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            throw new CloudException(
                CloudFailure.Transient,
                $"{entry.Name} does not answer: {(error is OperationCanceledException ? "the request timed out" : OutgoingHttp.MessageOf(error))}",
                innerException: error);
        }
    }

    private CloudException Rejection(HttpMethod method, string path, HttpResponseMessage answer, byte[] body)
    {
        if (method == HttpMethod.Post)
        {
            Catalog.Clear();
        }

        CloudVerdict verdict = Parse(body) is { ValueKind: JsonValueKind.Object } error
            ? judge(method, path, answer.StatusCode, error)
            : new CloudVerdict(null, "");
        return Refusal(
            string.Create(CultureInfo.InvariantCulture, $"rejected the request with status {(int)answer.StatusCode}"),
            verdict with { Failure = verdict.Failure ?? ByStatus(answer.StatusCode) },
            _gate.Observe(answer, verdict.MaxResetWait));
    }

    private static CloudFailure ByStatus(HttpStatusCode status) => status switch
    {
        HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden => CloudFailure.Unauthorized,
        HttpStatusCode.PaymentRequired => CloudFailure.Quota,
        HttpStatusCode.TooManyRequests or HttpStatusCode.Conflict or HttpStatusCode.Locked => CloudFailure.Busy,
        >= HttpStatusCode.InternalServerError or HttpStatusCode.RequestTimeout => CloudFailure.Transient,
        _ => CloudFailure.Invalid,
    };

    // Gateways answer with pages.
    private static JsonElement? Parse(byte[] body)
    {
        try
        {
            return JsonElement.Parse(body);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
