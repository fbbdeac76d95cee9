using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;

namespace NexaLoak.Orchestrator.Api.Operator;

/// <summary>Gives a node commands: that of this machine through its operator's socket, any other one by a token.</summary>
/// <remarks>Every request throws an <see cref="OperatorException"/> if the node can't be reached, or with the node's refusal.</remarks>
internal sealed class OperatorClient : IDisposable
{
    /// <summary>Says who gives a command through the socket.</summary>
    public const string AuthorHeader = "Nexaloak-Author";

    /// <summary>Holds a key under which a request is carried out once, however often it is sent.</summary>
    public const string KeyHeader = "Idempotency-Key";

    // An upload over a network gets extra time, enough for a slow uplink.
    private const int MinBytesPerSecond = 32 * 1024;

    // Longer than a node waits for the fleet.
    private static readonly TimeSpan UsualPatience = TimeSpan.FromSeconds(45);

    private readonly string? _socket;
    private readonly INodeChannel? _channel;
    private readonly HttpClient _http;
    private readonly TimeSpan _timeout;

    /// <param name="dataDirectory">The data folder of this machine's node.</param>
    /// <param name="patience">How long an answer may take; <c>null</c> for as long as most do.</param>
    /// <param name="author">Who gives the commands; <c>null</c> for the user of this process.</param>
    public OperatorClient(string dataDirectory, TimeSpan? patience = null, string? author = null)
    {
        _socket = OperatorSocket.PathIn(dataDirectory);
        (_http, _timeout) = Create(LocalSocket.HandlerFor(_socket), new Uri("http://operator"), patience);
        _http.DefaultRequestHeaders.Add(AuthorHeader, Uri.EscapeDataString(author ?? Environment.GetEnvironmentVariable("SUDO_USER") ?? Environment.UserName));
    }

    /// <param name="channel">Leads to a node's operator socket. The client disposes it.</param>
    /// <param name="timeout">How long an answer may take; <c>null</c> for the default.</param>
    public OperatorClient(INodeChannel channel, TimeSpan? timeout = null)
    {
        _channel = channel;
        (_http, _timeout) = Create(channel.CreateHandler(), new Uri("http://operator"), timeout);
        _http.DefaultRequestHeaders.Add(AuthorHeader, Uri.EscapeDataString(Environment.UserName));
    }

    /// <param name="api">Address of a node's API.</param>
    /// <param name="token">A token for it.</param>
    /// <param name="patience">How long an answer may take; <c>null</c> for as long as most do.</param>
    public OperatorClient(Uri api, string token, TimeSpan? patience = null)
    {
        (_http, _timeout) = Create(
            new SocketsHttpHandler { UseProxy = false, ActivityHeadersPropagator = null, ConnectCallback = OutgoingSocket.OpenAsync },
            api, patience);
        _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
    }

    /// <summary>Whether answers are wanted as JSON, and not as a text for people.</summary>
    public bool WantsJson { get; init; }

    /// <summary>A key for the next commands, so that each is carried out once however often it is sent; <c>null</c> for none.</summary>
    public string? Key { get; init; }

    /// <summary>Receives the node's <see cref="RequestWarnings"/>.</summary>
    public WarningHandler? Warnings { get; init; }

    /// <summary>Runs an operation through API v2. A node without that API gives <see cref="ApiError.NotFound"/>.</summary>
    public async Task<TResponse> CallAsync<TRequest, TResponse>(
        ApiOperation<TRequest, TResponse> operation, TRequest request, CancellationToken cancellationToken, bool isDryRun = false)
        where TRequest : class
        where TResponse : class =>
        operation.ReadResponse(await SendAsync(OperationMessages.CreateRequest(operation, request, isDryRun), cancellationToken));

    /// <summary>Runs an operation of API v2 whose body is a file.</summary>
    public async Task<TResponse> UploadAsync<TRequest, TResponse>(
        ApiOperation<TRequest, TResponse> operation, TRequest request, string file, CancellationToken cancellationToken)
        where TRequest : class
        where TResponse : class
    {
        using HttpRequestMessage message = OperationMessages.CreateRequest(operation, request, isDryRun: false);
        return operation.ReadResponse(await PostFileAsync(message.RequestUri!.OriginalString, file, cancellationToken));
    }

    /// <summary>Posts to a v1 route, and returns the answer's JSON form whatever <see cref="WantsJson"/> says.</summary>
    public Task<string> PostForJsonAsync(string path, CancellationToken cancellationToken) =>
        SendAsync(new HttpRequestMessage(HttpMethod.Post, path) { Headers = { Accept = { new("application/json") } } }, cancellationToken);

    /// <summary>Asks for <paramref name="path"/>, and returns the answer's text.</summary>
    public Task<string> GetAsync(string path, CancellationToken cancellationToken) => SendAsync(new HttpRequestMessage(HttpMethod.Get, path), cancellationToken);

    /// <summary>Asks for <paramref name="path"/>, and returns the answer's bytes.</summary>
    public Task<byte[]> GetBytesAsync(string path, CancellationToken cancellationToken) =>
        SendAsync(new HttpRequestMessage(HttpMethod.Get, path), content => content.ReadAsByteArrayAsync(cancellationToken), cancellationToken);

    /// <summary>Posts a text to <paramref name="path"/>, and returns the answer's text.</summary>
    public Task<string> PostAsync(string path, string body, CancellationToken cancellationToken) =>
        SendAsync(new HttpRequestMessage(HttpMethod.Post, path) { Content = new StringContent(body, Encoding.UTF8) }, cancellationToken);

    /// <summary>Posts a file to <paramref name="path"/>, and returns the answer's text.</summary>
    /// <exception cref="OperatorException">The file can't be read, or the node can't be reached, or refused; the message says which.</exception>
    public async Task<string> PostFileAsync(string path, string file, CancellationToken cancellationToken)
    {
        try
        {
            await using FileStream content = File.OpenRead(file);
            return await SendAsync(new HttpRequestMessage(HttpMethod.Post, path) { Content = new StreamContent(content) }, cancellationToken);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new OperatorException($"Cannot read {file}: {error.Message} Check its permissions.", error);
        }
    }

    /// <summary>Deletes <paramref name="path"/>, and returns the answer's text.</summary>
    public Task<string> DeleteAsync(string path, CancellationToken cancellationToken) => SendAsync(new HttpRequestMessage(HttpMethod.Delete, path), cancellationToken);

    /// <inheritdoc/>
    public void Dispose()
    {
        _http.Dispose();
        _channel?.Dispose();
    }

    private static (HttpClient Client, TimeSpan Timeout) Create(SocketsHttpHandler handler, Uri api, TimeSpan? patience) =>
        (new(handler) { BaseAddress = new Uri(api, $"{CommandRoutes.Prefix}/"), Timeout = Timeout.InfiniteTimeSpan },
            patience ?? UsualPatience);

    /// <summary>Sends a request, and returns the answer's text.</summary>
    public Task<string> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
        SendAsync(request, content => content.ReadAsStringAsync(cancellationToken), cancellationToken);

    private async Task<T> SendAsync<T>(HttpRequestMessage request, Func<HttpContent, Task<T>> read, CancellationToken cancellationToken)
    {
        using (request)
        {
            if (Key is not null)
            {
                request.Headers.Add(KeyHeader, Key);
            }

            if (request.Headers.Accept.Count == 0)
            {
                request.Headers.Accept.ParseAdd(WantsJson ? "application/json" : "text/plain");
            }

            string? remote = _channel is null ? null : await _channel.OpenAsync(cancellationToken);
            long uploadBytes = _socket is null ? request.Content?.Headers.ContentLength ?? 0 : 0;
            TimeSpan timeout = _timeout + TimeSpan.FromSeconds(uploadBytes / MinBytesPerSecond);
            try
            {
                using HttpResponseMessage answer = await SendWithWarningsAsync(request, timeout, cancellationToken);
                if (answer.IsSuccessStatusCode)
                {
                    return await read(answer.Content);
                }

                string text = await answer.Content.ReadAsStringAsync(cancellationToken);

                // An exit node answers with the same status, but names the voters instead.
                bool lacksMethod = answer.StatusCode == HttpStatusCode.MethodNotAllowed
                    && text.Contains(ApiError.MethodNotAllowed.Code, StringComparison.Ordinal);
                bool lacksRoute = answer.StatusCode == HttpStatusCode.NotFound && text.Contains(ApiV2.NoRoute, StringComparison.Ordinal);
                throw new OperatorException(
                    text.Length > 0 && !lacksMethod && !lacksRoute ? MessageIn(text, answer.Content.Headers.ContentType?.MediaType)
                    : $"The node does not support this command (HTTP {(int)answer.StatusCode}). "
                        + "Run it on a voter, or upgrade the node if it runs another version.")
                {
                    Error = answer.StatusCode == HttpStatusCode.NotFound ? ApiError.NotFound : ApiError.Conflict,
                };
            }
            catch (HttpRequestException error)
            {
                throw error.InnerException as OperatorException ?? new OperatorException(Explain(error, remote), error);
            }
            catch (OperationCanceledException error) when (!cancellationToken.IsCancellationRequested)
            {
                throw new OperatorException($"The node did not answer within {timeout.TotalSeconds:0} s. Check 'nexaloak status'.", error);
            }
        }
    }

    private async Task<HttpResponseMessage> SendWithWarningsAsync(HttpRequestMessage request, TimeSpan timeout, CancellationToken token)
    {
        if (Warnings is { Asks: true })
        {
            request.Headers.Add(RequestWarnings.PreferHeader, RequestWarnings.Strict);
        }

        HttpResponseMessage response = await SendOnceAsync(request);
        if (Warnings is null || RequestWarnings.In(response) is not { } warning)
        {
            return response;
        }

        await Warnings.HandleAsync(warning, token);
        if (!Warnings.Asks || response.IsSuccessStatusCode)
        {
            return response;
        }

        response.Dispose();
        using var confirmed = new HttpRequestMessage(request.Method, request.RequestUri) { Content = request.Content };
        foreach ((string name, IEnumerable<string> values) in request.Headers.Where(header => header.Key != RequestWarnings.PreferHeader))
        {
            confirmed.Headers.Add(name, values);
        }

        return await SendOnceAsync(confirmed);

        // The time that a person takes to answer does not count.
        async Task<HttpResponseMessage> SendOnceAsync(HttpRequestMessage message)
        {
            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(token);
            deadline.CancelAfter(timeout);
            return await _http.SendAsync(message, deadline.Token);
        }
    }

    // A proxy on the way answers in its own form. The message is the title in v1, and the detail in v2.
    private static string MessageIn(string text, string? form) =>
        form == "application/problem+json" && JsonElement.Parse(text) is var problem
            ? (problem.TryGetProperty("detail", out JsonElement detail) ? detail : problem.GetProperty("title")).GetString()!
            : text;

    private string Explain(HttpRequestException error, string? remote) => error.InnerException switch
    {
        _ when remote is not null =>
            $"The connection to {remote} broke before it answered. Check whether the command took effect before you repeat it.",
        _ when _socket is null => $"Cannot reach {_http.BaseAddress}: {error.Message} Check the URL, and that the node is running.",
        SocketException { SocketErrorCode: SocketError.AccessDenied } => $"Access to {_socket} is denied. Run the command as root.",
        _ when !OperatorSocket.Fits(_socket) => $"{_socket} is too long a path for a socket, so the node runs without one. "
            + "Move dataDirectory to a shorter path, and restart the node.",
        _ when !File.Exists(_socket) => $"{_socket} does not exist: no node runs on this data directory. "
            + "Start it with 'systemctl start nexaloak' or, without the package, 'nexaloak node serve --config FILE'.",
        _ => $"Cannot reach the node at {_socket}: {error.Message} Check that 'nexaloak node serve' is running, "
            + $"and run the command as root.",
    };
}
