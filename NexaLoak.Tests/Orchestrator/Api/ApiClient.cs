using System.Net.Http.Headers;
using System.Text;

namespace NexaLoak.Tests.Orchestrator.Api;

/// <summary>Sends requests as written, and returns errors instead of throwing them.</summary>
internal sealed class ApiClient : IDisposable
{
    private readonly HttpClient _http;

    public ApiClient(Uri api, string token, HttpClient? http = null)
    {
        _http = http ?? new HttpClient(new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false });
        _http.BaseAddress = api;
        _http.DefaultRequestHeaders.Authorization = token.Length == 0 ? null : new AuthenticationHeaderValue("Bearer", token);
    }

    /// <summary>Sends a request below /api/v2.</summary>
    public Task<ApiReply> V2Async(string method, string path, string? body = null, string? key = null) =>
        SendAsync(method, $"api/v2/{path}", body is null ? null : Encoding.UTF8.GetBytes(body), key);

    public async Task<ApiReply> SendAsync(string method, string path, byte[]? body = null, string? key = null)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), path)
        {
            Content = body is null ? null : new ByteArrayContent(body),
        };
        request.Headers.ExpectContinue = body is { Length: > 1 << 20 };
        if (key is not null)
        {
            request.Headers.Add("Idempotency-Key", key);
        }

        using HttpResponseMessage response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        string? mediaType = response.Content.Headers.ContentType?.MediaType;
        string text = mediaType == "text/event-stream" ? "" : await response.Content.ReadAsStringAsync();
        Dictionary<string, string> headers = response.Headers.NonValidated.ToDictionary(one => one.Key, one => one.Value.ToString());
        return new ApiReply((int)response.StatusCode, mediaType, text, headers);
    }

    public void Dispose() => _http.Dispose();
}
