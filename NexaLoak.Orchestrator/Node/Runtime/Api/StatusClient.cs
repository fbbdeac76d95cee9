using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text.Json;

namespace NexaLoak.Orchestrator.Api;

/// <summary>Asks nodes for their status. Safe to use from any thread.</summary>
internal sealed class StatusClient : IDisposable
{
    /// <summary>How long commands wait. Operators ask for the status just when a server is overloaded, or their line is poor.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);

    private readonly HttpClient _http;

    /// <param name="timeout">How long an answer may take.</param>
    /// <param name="socket">The operator's socket of this machine's node, to ask that; <c>null</c> to ask by addresses.</param>
    /// <param name="token">A token for nodes that don't tell everybody.</param>
    public StatusClient(TimeSpan timeout, string? socket = null, string? token = null)
    {
        SocketsHttpHandler handler = socket is null
            ? new SocketsHttpHandler
            {
                UseProxy = false, ConnectTimeout = timeout, ActivityHeadersPropagator = null, ConnectCallback = OutgoingSocket.OpenAsync,
            }
            : LocalSocket.HandlerFor(socket);
        _http = new HttpClient(handler) { Timeout = timeout };
        _http.DefaultRequestHeaders.Authorization = token is null ? null : new AuthenticationHeaderValue("Bearer", token);
    }

    /// <param name="handler">Makes the connections.</param>
    /// <param name="timeout">How long an answer may take.</param>
    public StatusClient(SocketsHttpHandler handler, TimeSpan timeout) => _http = new HttpClient(handler) { Timeout = timeout };

    /// <summary>Asks the API at <paramref name="node"/>.</summary>
    /// <exception cref="IOException">It can't be reached, or did not answer as a node does.</exception>
    /// <exception cref="OperatorException">It has to be asked by another name.</exception>
    public async Task<NodeStatus> GetAsync(Uri node, CancellationToken cancellationToken)
    {
        try
        {
            byte[] json = await _http.GetByteArrayAsync(new Uri(node, "api/v1/status"), cancellationToken);
            return JsonSerializer.Deserialize(json, ApiJson.Default.NodeStatus)
                ?? throw new IOException($"{node} did not return a NexaLoak response. Check the address and port.");
        }
        catch (HttpRequestException error) when (error.StatusCode == HttpStatusCode.MisdirectedRequest)
        {
            throw new OperatorException($"{node} refused the request. {KnownHosts.Refusal}", error);
        }
        catch (HttpRequestException error) when (error.StatusCode == HttpStatusCode.Unauthorized)
        {
            throw new OperatorException($"{node} requires an API token. Set NEXALOAK_TOKEN to a token with the scope 'read'.", error);
        }
        catch (Exception error) when (error is HttpRequestException or SocketException)
        {
            throw new IOException($"{node} cannot be reached: {error.Message}", error);
        }
        catch (JsonException error)
        {
            throw new IOException($"{node} did not return a NexaLoak response. Check the address and port.", error);
        }
        catch (OperationCanceledException error) when (!cancellationToken.IsCancellationRequested)
        {
            throw new IOException($"{node} did not answer within {_http.Timeout.TotalSeconds:0.#} s.", error);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _http.Dispose();
}
