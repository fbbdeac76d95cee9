using System.Collections.Concurrent;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Remote;

namespace NexaLoak.Orchestrator.Up;

/// <summary>The SSH logins of one run. Each server is logged in to once.</summary>
internal sealed class FleetConnections(UpProgress progress) : IDisposable
{
    private readonly ConcurrentDictionary<string, ServerConnection> _open = new();

    // Repeated logins would prompt again, and get the operator banned by fail2ban.
    private readonly HashSet<string> _skipped = [];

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

    /// <summary>The first voter of a cluster that has a leader, or else any that answers; <c>null</c> for none.</summary>
    public async Task<(ServerConnection Connection, NodeStatus Status)?> FindVoterAsync(
        IEnumerable<SshTarget> candidates,
        string cluster,
        CancellationToken cancellationToken
    )
    {
        (ServerConnection, NodeStatus)? found = null;
        foreach (SshTarget target in candidates.ExceptBy(_skipped, target => target.ToString()))
        {
            ServerConnection server;
            try
            {
                server = await OpenAsync(target, cancellationToken);
            }
            catch (OperatorException error)
            {
                _skipped.Add(target.ToString());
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
