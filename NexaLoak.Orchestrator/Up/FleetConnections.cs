using System.Collections.Concurrent;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Remote;

namespace NexaLoak.Orchestrator.Up;

/// <summary>The SSH logins of one run. Each server is logged in to once.</summary>
internal sealed class FleetConnections(UpProgress progress) : IDisposable
{
    private readonly ConcurrentDictionary<string, ServerConnection> _open = new();

    // Repeated logins would prompt again, and get the operator banned by fail2ban.
    private readonly Dictionary<string, OperatorException> _skipped = [];

    /// <summary>An open connection, by the server's name in messages.</summary>
    public ServerConnection this[string host] => _open[host];

    /// <summary>Another open connection, a different one for each server; <c>null</c> for none.</summary>
    public ServerConnection? NeighborOf(string host)
    {
        string[] hosts = [.. _open.Keys.Order(StringComparer.Ordinal)];
        return hosts.Length > 1 ? _open[hosts[(Array.IndexOf(hosts, host) + 1) % hosts.Length]] : null;
    }

    /// <summary>Logs in to a server.</summary>
    /// <exception cref="OperatorException">The login failed.</exception>
    public async Task<ServerConnection> OpenAsync(SshTarget target, CancellationToken cancellationToken) =>
        _open.GetValueOrDefault(target.ToString())
        ?? (_open[target.ToString()] = new ServerConnection(await SshSession.OpenAsync(target, cancellationToken)));

    /// <summary>Logs in if the machine has both the host key and the node of a known server; otherwise returns <c>null</c>.</summary>
    /// <exception cref="OperatorException">The login failed for another reason than the host key.</exception>
    public async Task<ServerConnection?> RecognizeAsync(
        SshTarget target,
        IEnumerable<FleetServer> known,
        CancellationToken cancellationToken
    )
    {
        foreach (FleetServer candidate in known)
        {
            if ((await SshHostKeys.PinAsync(candidate.Target, cancellationToken)).HostKeys is not { } keys)
            {
                continue;
            }

            ServerConnection server;
            try
            {
                server = await OpenAsync(target with { HostKeys = keys }, cancellationToken);
            }
            catch (OperatorException failure) when (SshFailure.IsHostKey(failure))
            {
                continue;
            }

            if ((await server.InspectAsync(address: null, cancellationToken)).Node?.Name == candidate.Name)
            {
                progress.Detail($"{target} has the SSH host key of {candidate.Name}");
                return server;
            }

            _open.TryRemove(server.Host, out _);
            server.Dispose();
        }

        return null;
    }

    /// <summary>Looks in DNS for the servers that were skipped, and returns all with their current addresses.</summary>
    public async Task<FleetServer[]> FollowMovesAsync(IReadOnlyList<FleetServer> known, string domain, CancellationToken cancellationToken)
    {
        var finder = new ServerFinder(domain, progress.Detail);
        foreach (FleetServer server in known)
        {
            if (_skipped.TryGetValue(server.Target.ToString(), out OperatorException? failure))
            {
                finder.NoteFailure(server, failure);
            }
        }

        List<FleetServer> moved = await finder.FindAsync(known, status: null, cancellationToken);

        // After a swap, the address was skipped for the other server.
        moved.ForEach(server => _skipped.Remove(server.Target.ToString()));
        return [.. moved.UnionBy(known, server => server.Name)];
    }

    /// <summary>The first voter of a cluster that has a leader, or else any that answers; <c>null</c> for none.</summary>
    public async Task<(ServerConnection Connection, NodeStatus Status)?> FindVoterAsync(
        IEnumerable<SshTarget> candidates,
        string cluster,
        CancellationToken cancellationToken
    )
    {
        (ServerConnection, NodeStatus)? found = null;
        foreach (SshTarget target in candidates.ExceptBy(_skipped.Keys, target => target.ToString()))
        {
            ServerConnection server;
            try
            {
                server = await OpenAsync(target, cancellationToken);
            }
            catch (OperatorException error)
            {
                _skipped[target.ToString()] = error;
                progress.Detail($"Skipping {target}: {error.Message}");
                continue;
            }

            if (await server.StatusAsync(cancellationToken) is { Role: not "exit" } status && status.Cluster == cluster)
            {
                if (status.Picture?.Fresh == true)
                {
                    return (server, status);
                }

                found ??= (server, status);
            }
        }

        return found;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (ServerConnection server in _open.Values)
        {
            server.Dispose();
        }
    }
}
