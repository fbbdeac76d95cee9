using System.Net;
using Raft.Core.Consensus;
using Raft.Core.Node;

namespace Raft.Core.Sessions;

/// <summary>One URL of <c>MapRaftCommands</c> and the way to reach it. Thread-safe.</summary>
/// <param name="http">The application's client.</param>
/// <param name="endpoint">The URL.</param>
/// <param name="pool">Set if a new connection to this URL may reach another node.</param>
/// <param name="isFallback">Whether to use HTTP/1.1 although the client prefers a later version.</param>
internal sealed class HttpRoute(HttpClient http, Uri endpoint, PooledConnections? pool = null, bool isFallback = false)
{
    private const string MediaType = "application/octet-stream";

    private ClusterAffinity? Affinity { get; init; }

    /// <summary>A single URL may stand for all nodes. HTTP/2 keeps to one connection, so only HTTP/1.1 can leave a silent node.</summary>
    public static HttpRoute[] For(HttpClient http, Uri[] endpoints, TimeProvider time)
    {
        if (endpoints.Distinct().ToArray() is not [var only])
        {
            var affinity = new ClusterAffinity(endpoints.Distinct().Count());
            return [.. endpoints.Select(url => new HttpRoute(http, url) { Affinity = affinity })];
        }

        var connections = new PooledConnections(http, only, time);
        bool mayMultiplex = http.DefaultRequestVersion.Major > 1 || http.DefaultVersionPolicy == HttpVersionPolicy.RequestVersionOrHigher;
        bool allowsFallback = http.DefaultRequestVersion.Major == 1 || http.DefaultVersionPolicy == HttpVersionPolicy.RequestVersionOrLower;
        return !mayMultiplex ? [new(http, only, connections)]
            : allowsFallback ? [new(http, only), new(http, only, connections, isFallback: true)]
            : [new(http, only)];
    }

    /// <summary>An attempt has failed, or is overdue.</summary>
    public void Suspect() => pool?.Suspect();

    public async Task<byte[]> PostAsync(ReadOnlyMemory<byte> command, CancellationToken cancellationToken)
    {
        await (pool?.PrepareAsync(cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
        using var request = new HttpRequestMessage(HttpMethod.Post, endpoint)
        {
            Content = new ReadOnlyMemoryContent(command) { Headers = { ContentType = new(MediaType) } },
            Version = isFallback ? HttpVersion.Version11 : http.DefaultRequestVersion,
            VersionPolicy = isFallback ? HttpVersionPolicy.RequestVersionOrLower : http.DefaultVersionPolicy,
        };
        Affinity?.Prepare(request);
        using HttpResponseMessage response = await http.SendAsync(request, cancellationToken).ConfigureAwait(false);
        pool?.OnResponse(response);
        Affinity?.OnResponse(endpoint, response);
        if (!response.IsSuccessStatusCode)
        {
            throw ErrorOf(response.StatusCode, await response.Content.ReadAsStringAsync(cancellationToken).ConfigureAwait(false));
        }

        // A fallback route or a login page answers 200 too.
        return response.Content.Headers.ContentType?.MediaType == MediaType
            ? await response.Content.ReadAsByteArrayAsync(cancellationToken).ConfigureAwait(false)
            : throw ErrorOf(response.StatusCode, "The response is not from MapRaftCommands.");
    }

    /// <summary>The node's answer begins with the sentence that the exception adds.</summary>
    private static ProposalDroppedException Dropped(ProposalStatus reason, string answer) =>
        new(reason, answer.Replace($" {new ProposalDroppedException(reason).Message}", "", StringComparison.Ordinal));

    /// <summary>A 503 may come from a proxy that has already passed the command on, so its outcome is unknown too.</summary>
    private Exception ErrorOf(HttpStatusCode status, string body)
    {
        string message = $"{endpoint} answered {(int)status}. {body}".TrimEnd();
        return status switch
        {
            HttpStatusCode.RequestEntityTooLarge => Dropped(ProposalStatus.TooLarge, message),
            HttpStatusCode.Conflict => Dropped(ProposalStatus.UnsupportedVersion, message),
            HttpStatusCode.RequestTimeout or HttpStatusCode.TooManyRequests or >= HttpStatusCode.InternalServerError =>
                new OutcomeUnknownException(message),
            HttpStatusCode.BadRequest or HttpStatusCode.UpgradeRequired when isFallback => new OutcomeUnknownException(message),
            _ => new InvalidOperationException($"{message} Check the URL and the client's credentials."),
        };
    }
}
