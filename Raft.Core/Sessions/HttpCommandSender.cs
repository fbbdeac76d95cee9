using System.Net;
using Raft.Core.Consensus;
using Raft.Core.Node;

namespace Raft.Core.Sessions;

/// <summary>Posts commands to the endpoints of <c>MapRaftCommands</c>, and moves to the next node after a failure. Thread-safe.</summary>
internal sealed class HttpCommandSender(HttpClient http, Uri[] endpoints)
{
    private const string MediaType = "application/octet-stream";

    /// <summary>The default timeout of an <see cref="HttpClient"/> would spend a call's whole retry time on one frozen node.</summary>
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(10);

    private int _current;

    public async ValueTask<ReadOnlyMemory<byte>> SendAsync(ReadOnlyMemory<byte> command, CancellationToken cancellationToken)
    {
        int node = Volatile.Read(ref _current);
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(AttemptTimeout);
        try
        {
            using var content = new ReadOnlyMemoryContent(command) { Headers = { ContentType = new(MediaType) } };
            using HttpResponseMessage response = await http.PostAsync(endpoints[node], content, timeout.Token).ConfigureAwait(false);
            if (!response.IsSuccessStatusCode)
            {
                string body = await response.Content.ReadAsStringAsync(timeout.Token).ConfigureAwait(false);
                throw ErrorOf(endpoints[node], response.StatusCode, body);
            }

            // A fallback route or a login page answers 200 too.
            return response.Content.Headers.ContentType?.MediaType == MediaType
                ? await response.Content.ReadAsByteArrayAsync(timeout.Token).ConfigureAwait(false)
                : throw ErrorOf(endpoints[node], response.StatusCode, "The response is not from MapRaftCommands.");
        }
        catch (Exception error) when (error is not ProposalDroppedException)
        {
            Interlocked.CompareExchange(ref _current, (node + 1) % endpoints.Length, node);
            throw;
        }
    }

    /// <summary>A 503 may come from a proxy that has already passed the command on, so its outcome is unknown too.</summary>
    private static Exception ErrorOf(Uri endpoint, HttpStatusCode status, string body)
    {
        string message = $"{endpoint} answered {(int)status}. {body}".TrimEnd();
        return status switch
        {
            HttpStatusCode.RequestEntityTooLarge => new ProposalDroppedException(ProposalStatus.TooLarge, message),
            HttpStatusCode.Conflict => new ProposalDroppedException(ProposalStatus.UnsupportedVersion, message),
            HttpStatusCode.RequestTimeout or HttpStatusCode.TooManyRequests or >= HttpStatusCode.InternalServerError =>
                new OutcomeUnknownException(message),
            _ => new InvalidOperationException($"{message} Check the URL and the client's credentials."),
        };
    }
}
