using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using NexaLoak.Orchestrator.Api.Access;

namespace NexaLoak.Orchestrator.Api.Operator;

/// <summary>Gives a node commands: that of this machine through its operator's socket, any other one by a token.</summary>
internal sealed class OperatorClient : IDisposable
{
    /// <summary>Says who gives a command through the socket.</summary>
    public const string AuthorHeader = "Nexaloak-Author";

    /// <summary>Holds a key under which a request is carried out once, however often it is sent.</summary>
    public const string KeyHeader = "Idempotency-Key";

    // Longer than a node waits for the fleet.
    private static readonly TimeSpan UsualPatience = TimeSpan.FromSeconds(45);

    private readonly string? _socket;
    private readonly HttpClient _http;

    /// <param name="dataDirectory">The data folder of this machine's node.</param>
    /// <param name="patience">How long an answer may take; <c>null</c> for as long as most do.</param>
    /// <param name="author">Who gives the commands; <c>null</c> for the user of this process.</param>
    public OperatorClient(string dataDirectory, TimeSpan? patience = null, string? author = null)
    {
        _socket = OperatorSocket.PathIn(dataDirectory);
        _http = Create(LocalSocket.HandlerFor(_socket), new Uri("http://operator"), patience);
        _http.DefaultRequestHeaders.Add(AuthorHeader, Uri.EscapeDataString(author ?? Environment.GetEnvironmentVariable("SUDO_USER") ?? Environment.UserName));
    }

    /// <param name="api">Address of a node's API.</param>
    /// <param name="token">A token for it.</param>
    /// <param name="patience">How long an answer may take; <c>null</c> for as long as most do.</param>
    public OperatorClient(Uri api, string token, TimeSpan? patience = null)
    {
        _http = Create(new SocketsHttpHandler { UseProxy = false, ActivityHeadersPropagator = null }, api, patience);
        _http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
    }

    /// <summary>Whether answers are wanted as JSON, and not as a text for people.</summary>
    public bool WantsJson { get; init; }

    /// <summary>A key for the next commands, so that each is carried out once however often it is sent; <c>null</c> for none.</summary>
    public string? Key { get; init; }

    /// <summary>Asks for <paramref name="path"/>, and returns the answer's text.</summary>
    /// <exception cref="OperatorException">The node can't be reached, or refused; the message is the node's.</exception>
    public Task<string> GetAsync(string path, CancellationToken cancellationToken) => SendAsync(new HttpRequestMessage(HttpMethod.Get, path), cancellationToken);

    /// <summary>Asks for <paramref name="path"/>, and returns the answer's bytes.</summary>
    /// <exception cref="OperatorException">The node can't be reached, or refused; the message is the node's.</exception>
    public Task<byte[]> GetBytesAsync(string path, CancellationToken cancellationToken) =>
        SendAsync(new HttpRequestMessage(HttpMethod.Get, path), content => content.ReadAsByteArrayAsync(cancellationToken), cancellationToken);

    /// <summary>Posts a text to <paramref name="path"/>, and returns the answer's text.</summary>
    /// <exception cref="OperatorException">The node can't be reached, or refused; the message is the node's.</exception>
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
            throw new OperatorException($"{file} can't be read: {error.Message} Check its permissions.", error);
        }
    }

    /// <summary>Deletes <paramref name="path"/>, and returns the answer's text.</summary>
    /// <exception cref="OperatorException">The node can't be reached, or refused; the message is the node's.</exception>
    public Task<string> DeleteAsync(string path, CancellationToken cancellationToken) => SendAsync(new HttpRequestMessage(HttpMethod.Delete, path), cancellationToken);

    /// <inheritdoc/>
    public void Dispose() => _http.Dispose();

    private static HttpClient Create(SocketsHttpHandler handler, Uri api, TimeSpan? patience) =>
        new(handler) { BaseAddress = new Uri(api, $"{CommandRoutes.Prefix}/"), Timeout = patience ?? UsualPatience };

    private Task<string> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) => SendAsync(request, content => content.ReadAsStringAsync(cancellationToken), cancellationToken);

    private async Task<T> SendAsync<T>(HttpRequestMessage request, Func<HttpContent, Task<T>> read, CancellationToken cancellationToken)
    {
        using (request)
        {
            if (Key is not null)
            {
                request.Headers.Add(KeyHeader, Key);
            }

            request.Headers.Accept.ParseAdd(WantsJson ? "application/json" : "text/plain");
            try
            {
                using HttpResponseMessage answer = await _http.SendAsync(request, cancellationToken);
                if (answer.IsSuccessStatusCode)
                {
                    return await read(answer.Content);
                }

                string text = await answer.Content.ReadAsStringAsync(cancellationToken);
                throw new OperatorException(
                    text.Length > 0 ? MessageIn(text, answer.Content.Headers.ContentType?.MediaType) : $"The node does not know this command ({(int)answer.StatusCode}). Give it on a server that votes, or update this one if it runs another version.");
            }
            catch (HttpRequestException error)
            {
                throw new OperatorException(_socket is null ? $"{_http.BaseAddress} can't be asked: {error.Message}" : Explain(error, _socket), error);
            }
            catch (OperationCanceledException error) when (!cancellationToken.IsCancellationRequested)
            {
                throw new OperatorException($"The node did not answer within {_http.Timeout.TotalSeconds:0} s. Look at 'nexaloak status'.", error);
            }
        }
    }

    // A proxy on the way answers in its own form.
    private static string MessageIn(string text, string? form) => form == "application/problem+json" ? JsonElement.Parse(text).GetProperty("title").GetString()! : text;

    private static string Explain(HttpRequestException error, string socket) => error.InnerException switch
    {
        SocketException { SocketErrorCode: SocketError.AccessDenied } => $"{socket} is closed to this user. Run the command as root.",
        _ when !OperatorSocket.Fits(socket) =>
            $"{socket} is too long a path for a socket, so the node runs without one. Move dataDirectory to a shorter path, and start the node again.",
        _ when !File.Exists(socket) => $"{socket} is not there: no node runs on this data folder. "
            + "Start it with 'systemctl start nexaloak' or, without the package, 'nexaloak serve --config FILE'.",
        _ => $"The node can't be asked through {socket}: {error.Message} Check that 'nexaloak serve' runs, and run the command as root.",
    };
}
