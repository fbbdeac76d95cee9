using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Profiles;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>What a subscription URL has answered.</summary>
/// <param name="Form">Its format.</param>
/// <param name="Links">Its lines, if it is a list of links.</param>
/// <param name="Headers">Its headers, by their names in lower case.</param>
internal sealed partial record PanelAnswer(SubscriptionForm Form, string[] Links, Dictionary<string, string> Headers)
{
    private const int MaxBytes = 8 << 20;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    /// <summary>What an Xray profile adds to its connections.</summary>
    public ProfileTuning Tuning { get; private init; }

    /// <summary>A client for <see cref="FetchAsync"/>.</summary>
    public static HttpClient CreateClient(HttpMessageHandler handler) =>
        new(handler) { Timeout = Timeout, MaxResponseContentBufferSize = MaxBytes };

    /// <exception cref="HttpRequestException">There is no answer in time.</exception>
    /// <exception cref="SubscriptionRefusedException">The server denies this request.</exception>
    /// <exception cref="InvalidDataException">It is no subscription.</exception>
    public static async Task<PanelAnswer> FetchAsync(HttpClient http, string url, string agent, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, url);
        request.Headers.TryAddWithoutValidation("User-Agent", agent);
        try
        {
            using HttpResponseMessage response = await http.SendAsync(request, cancellationToken);
            Dictionary<string, string> headers = response
                .Headers.NonValidated.Concat(response.Content.Headers.NonValidated)
                .ToDictionary(header => header.Key.ToLowerInvariant(), header => header.Value.ToString());

            // 3x-ui sends this header with HTTP 404.
            if (headers.GetValueOrDefault("x-hwid-not-supported") == "true")
            {
                throw new SubscriptionRefusedException("It requires a hardware ID.", needsHardwareId: true);
            }

            if (!response.IsSuccessStatusCode)
            {
                string status = $"It answers with HTTP {(int)response.StatusCode}.";
                throw response.StatusCode < HttpStatusCode.InternalServerError
                    ? new SubscriptionRefusedException(status)
                    : new InvalidDataException(status, new HttpRequestException(status, inner: null, response.StatusCode));
            }

            return Read(
                System.Text.Encoding.UTF8.GetString(await response.Content.ReadAsByteArrayAsync(cancellationToken)).Trim(),
                headers
            );
        }
        catch (TaskCanceledException error) when (!cancellationToken.IsCancellationRequested)
        {
            throw new HttpRequestException($"It does not answer within {Timeout.TotalSeconds:0} s.", error);
        }
    }

    /// <summary>Whether another URL may work after an error of <see cref="FetchAsync"/>, because the listener could be reached.</summary>
    public static bool MayConcernOneUrl(Exception error) =>
        error
            is SubscriptionRefusedException
                or InvalidDataException
                or HttpRequestException { InnerException: not (SocketException or OperatorException) };

    /// <summary>Whether another user agent may get an answer. A server that fails or hangs does so for all.</summary>
    public static bool MayConcernOneAgent(Exception error) =>
        MayConcernOneUrl(error)
        && error is not SubscriptionRefusedException { NeedsHardwareId: true }
        && error.InnerException is not (TaskCanceledException or HttpRequestException { StatusCode: not null });

    private static PanelAnswer Read(string body, Dictionary<string, string> headers)
    {
        string[] lines = (PastedLink.FromBase64(body) ?? body).Split(
            '\n',
            StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries
        );
        SubscriptionForm form =
            body is ['{' or '[', ..] ? FormOfJson(body)
            : ClashProxies().IsMatch(body) ? SubscriptionForm.Clash
            : lines.Length == 0 || lines.Any(line => Scheme().IsMatch(line)) ? SubscriptionForm.Links
            : throw new InvalidDataException("Its answer is neither a list of links nor a profile.");
        return new(form, form is SubscriptionForm.Links ? Array.FindAll(lines, line => Scheme().IsMatch(line)) : [], headers)
        {
            Tuning = form is SubscriptionForm.Xray ? ProfileTuning.In(JsonElement.Parse(body)) : default,
        };
    }

    private static SubscriptionForm FormOfJson(string body)
    {
        try
        {
            JsonElement root = JsonElement.Parse(body);
            return root.ValueKind is JsonValueKind.Array ? SubscriptionForm.Xray
                : !root.Has("outbounds") ? SubscriptionForm.Outline
                : root.List("outbounds").Any(outbound => outbound.Has("protocol")) ? SubscriptionForm.Xray
                : SubscriptionForm.SingBox;
        }
        catch (JsonException error)
        {
            throw new InvalidDataException("Its answer is damaged JSON.", error);
        }
    }

    [GeneratedRegex(@"(?m)^proxies:")]
    private static partial Regex ClashProxies();

    [GeneratedRegex(@"\A[a-z][a-z0-9+.-]*://")]
    private static partial Regex Scheme();
}
