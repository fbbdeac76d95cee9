using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Operator;

namespace NexaLoak.Orchestrator.Remote;

/// <summary>A login to a server of the profile whose node has answered.</summary>
internal sealed record NodeLogin(FleetServer Server, SshSession Session, NodeStatus Status) : IDisposable
{
    public static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(15);
    public static readonly Uri Api = new("http://operator/");

    /// <summary>Whether it is a voter with a leader, so that no other server is a better choice.</summary>
    public bool IsCurrent => IsVoter && HasLeader;

    /// <summary>Higher for a better choice.</summary>
    public int Rank => (IsVoter ? 2 : 0) + (HasLeader ? 1 : 0);

    private bool IsVoter => Status.Role != "exit";

    private bool HasLeader => Status.Ready && Status.Leader is not null;

    /// <summary>Sends HTTP requests to a node's operator socket.</summary>
    public static SocketsHttpHandler HandlerFor(Func<(SshSession Session, FleetServer Server)> node) =>
        new()
        {
            UseProxy = false,
            ActivityHeadersPropagator = null,
            ConnectCallback = async (_, cancellation) =>
            {
                (SshSession session, FleetServer server) = node();
                return await session.ConnectAsync(OperatorSocket.PathIn(server.DataDirectory), cancellation);
            },
        };

    /// <summary>Logs in, and reads the node's status.</summary>
    /// <exception cref="OperatorException">The login failed, or the node does not answer.</exception>
    public static async Task<NodeLogin> OpenAsync(FleetServer server, CancellationToken cancellationToken)
    {
        SshSession session = await SshSession.OpenAsync(server.Target, cancellationToken);
        NodeLogin? login = null;
        try
        {
            using var client = new StatusClient(HandlerFor(() => (session, server)), StatusTimeout);
            NodeStatus status = await client.GetAsync(Api, cancellationToken);
            return login = new NodeLogin(server, session, status);
        }
        catch (IOException error)
        {
            throw error.InnerException?.InnerException as OperatorException
                ?? OperatorException.Unavailable(
                    $"The node on {server.Target} did not return its status. Run 'nexaloak doctor' on that server.",
                    error
                );
        }
        finally
        {
            if (login is null)
            {
                await session.DisposeAsync();
            }
        }
    }

    public void Dispose() => Session.Dispose();
}
