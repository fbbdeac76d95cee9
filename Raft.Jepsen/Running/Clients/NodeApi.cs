using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Raft.Jepsen.Running.Network;
using Raft.Jepsen.Running.Requests;
using Raft.Jepsen.Serving;
using Raft.Jepsen.Workloads;

namespace Raft.Jepsen.Running.Clients;

/// <summary>The HTTP client of the nodes. Safe to use from any thread.</summary>
/// <param name="network">Leads to them.</param>
/// <param name="adminToken">Authorizes the admin requests.</param>
internal sealed class NodeApi(INodeNetwork network, string adminToken) : IDisposable
{
    /// <summary>The admin routes that the harness uses.</summary>
    public const string Status = "/raft/status", Members = "/raft/members", Leader = "/raft/leader";

    private const string Json = "application/json";

    private static readonly TimeSpan LingerLimit = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(5);

    // Nothing is sent twice: the handler repeats a request only as long as none of its content was sent, and each but the report has content.
    private readonly HttpClient _http = new(new SocketsHttpHandler
    {
        AllowAutoRedirect = false,
        UseProxy = false, UseCookies = false, ConnectTimeout = ConnectLimit, ConnectCallback = (asked, end) => ConnectAsync(network, asked.DnsEndPoint, end),
    })
    {
        Timeout = Timeout.InfiniteTimeSpan,
    };

    /// <summary>Those of all clients, including responses that came too late.</summary>
    public ServerErrors ServerErrors { get; } = new();

    /// <summary>Sends something to a node, once.</summary>
    /// <param name="api">Where the node serves clients.</param>
    /// <param name="path">What for; see <see cref="StoreEndpoints"/>.</param>
    /// <param name="body">The request.</param>
    /// <param name="limit">Time for the answer.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="HarnessException">The node does not understand the request.</exception>
    public async Task<Answer> PostAsync(IPEndPoint api, string path, byte[] body, TimeSpan limit, CancellationToken cancellationToken = default)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"http://{api}{path}") { Content = new ByteArrayContent(body) };
        request.Content.Headers.ContentType = new MediaTypeHeaderValue(path == StoreEndpoints.Commands ? "application/octet-stream" : Json);
        (StoreAnswer? response, Answer? failure) = await SendAsync(request, limit, cancellationToken).ConfigureAwait(false);
        ServerErrors.Note(response, () => $"POST {path} {Encoding.UTF8.GetString(body)}");
        try
        {
            return failure ?? Answer.Of(response!);
        }
        catch (HarnessException error)
        {
            throw new HarnessException($"POST {path} with {Encoding.UTF8.GetString(body)}: {error.Message}", error);
        }
    }

    /// <summary>
    /// Like <see cref="PostAsync"/>, but keeps the connection open after the limit. Closing it would cancel the service's own retries, and
    /// hide what they do for a more patient client.
    /// </summary>
    public Task<Answer> PostAndLingerAsync(IPEndPoint api, string path, byte[] body, TimeSpan limit, CancellationToken cancellationToken)
        => WaitAsync(PostAsync(api, path, body, limit + LingerLimit, cancellationToken), limit);

    /// <summary>Like <see cref="PostAndLingerAsync"/>, for one of the program's own endpoints.</summary>
    public Task<Answer> RequestAndLingerAsync(IPEndPoint api, RequestTemplate request, TimeSpan limit)
        => WaitAsync(RequestAsync(api, request, limit + LingerLimit), limit);

    /// <summary>Sends a change to an admin route, once.</summary>
    /// <returns>Why it did not succeed; <c>null</c> if it did.</returns>
    public async Task<string?> ChangeAsync(
        HttpMethod method, IPEndPoint api, string path, string body, TimeSpan limit, CancellationToken stop)
    {
        using HttpRequestMessage request = AdminRequest(method, api, path);
        request.Content = new StringContent(body, Encoding.UTF8, Json);
        (StoreAnswer? response, Answer? failure) = await SendAsync(request, limit, stop).ConfigureAwait(false);
        return response is null ? failure!.Error : response.Status == (int)HttpStatusCode.OK ? null : Answer.Describe(response);
    }

    /// <summary>A node's view of itself; <c>null</c> when it does not answer with one.</summary>
    public async Task<NodeReport?> ReportAsync(IPEndPoint api, TimeSpan limit, CancellationToken cancellationToken)
        => await GetAsync(api, Status, limit, cancellationToken).ConfigureAwait(false) is { } response
            ? NodeReport.Read(response.Body)
            : null;

    /// <summary>A node's view of itself; <c>null</c> when it does not answer yet.</summary>
    /// <exception cref="HarnessException">It answers with something else.</exception>
    public async Task<NodeReport?> RequireReportAsync(IPEndPoint api, CancellationToken cancellationToken)
    {
        StoreAnswer? response = await GetAsync(api, Status, ConnectLimit, cancellationToken).ConfigureAwait(false);
        if (response is null or { Status: (int)HttpStatusCode.ServiceUnavailable })
        {
            return null;
        }

        string remedy = response.Status is (int)HttpStatusCode.Unauthorized or (int)HttpStatusCode.Forbidden
            ? "The harness sends Raft:AdminToken, so require your own policy only if that setting is empty."
            : "Call app.MapRaftAdmin() with its default prefix, and serve it over plain HTTP.";
        return NodeReport.Read(response.Body)
            ?? throw new HarnessException($"GET {Status} gives no status of a node, but {Answer.Describe(response)}. {remedy}");
    }

    /// <summary>The hash of a test node's state; <c>null</c> when it does not answer.</summary>
    public async Task<string?> HashAsync(IPEndPoint api, CancellationToken cancellationToken)
        => await GetAsync(api, StoreEndpoints.Status, ConnectLimit, cancellationToken).ConfigureAwait(false) is { Status: 200 } response
            ? JsonElement.Parse(response.Body).GetProperty("hash").GetString()
            : null;

    public void Dispose() => _http.Dispose();

    private static async Task<Answer> WaitAsync(Task<Answer> answer, TimeSpan limit)
    {
        try
        {
            return await answer.WaitAsync(limit, CancellationToken.None).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return Answer.Unclear("no answer in time");
        }
    }

    private async Task<Answer> RequestAsync(IPEndPoint api, RequestTemplate drawn, TimeSpan limit)
    {
        using var request = new HttpRequestMessage(drawn.Method, $"http://{api}{drawn.Path}");

        // The handler would repeat a write without content after a lost connection.
        request.Content = drawn.Body is { } body ? new StringContent(body, Encoding.UTF8, Json)
            : drawn.IsRead ? null
            : new ByteArrayContent([]);
        (StoreAnswer? response, Answer? failure) = await SendAsync(request, limit, CancellationToken.None).ConfigureAwait(false);
        ServerErrors.Note(response, drawn.ToString);
        return failure ?? Answer.OfOwnEndpoint(response!);
    }

    private HttpRequestMessage AdminRequest(HttpMethod method, IPEndPoint api, string path)
        => new(method, $"http://{api}{path}") { Headers = { Authorization = new AuthenticationHeaderValue("Bearer", adminToken) } };

    private async Task<StoreAnswer?> GetAsync(IPEndPoint api, string path, TimeSpan limit, CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = AdminRequest(HttpMethod.Get, api, path);
        (StoreAnswer? response, _) = await SendAsync(request, limit, cancellationToken).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return response;
    }

    /// <returns>The response, or else what is known of a request without one.</returns>
    private async Task<(StoreAnswer? Response, Answer? Failure)> SendAsync(
        HttpRequestMessage request, TimeSpan limit, CancellationToken stop)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
        end.CancelAfter(limit);
        try
        {
            using HttpResponseMessage response = await _http.SendAsync(request, end.Token).ConfigureAwait(false);
            byte[] bytes = await response.Content.ReadAsByteArrayAsync(end.Token).ConfigureAwait(false);
            bool isBinary = response.Content.Headers.ContentType?.MediaType == "application/octet-stream";
            return (new StoreAnswer((int)response.StatusCode, bytes) { IsBinary = isBinary }, null);
        }
        catch (Exception error)
            when (error is SocketException or HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError })
        {
            // Not even a connection: nothing was sent.
            return (null, Answer.Failed("no connection"));
        }
        catch (HttpRequestException error)
        {
            return (null, Answer.Unclear(error.InnerException?.Message ?? error.Message));
        }
        catch (OperationCanceledException)
        {
            return (null, Answer.Unclear("no answer in time"));
        }
    }

    private static async ValueTask<Stream> ConnectAsync(INodeNetwork network, DnsEndPoint node, CancellationToken cancellationToken)
    {
        var address = IPAddress.Parse(node.Host);
        Socket socket = await network.OpenSocketAsync(address).ConfigureAwait(false);
        try
        {
            socket.NoDelay = true;
            await socket.ConnectAsync(new IPEndPoint(address, node.Port), cancellationToken).ConfigureAwait(false);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
