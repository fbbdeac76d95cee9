using System.Net;
using System.Net.Sockets;

namespace NexaLoak.Orchestrator.Probe;

/// <summary>Finds out whether the local resolver forges its answers for the fleet's name.</summary>
internal sealed class NameCheck(Func<string, CancellationToken, Task<IPAddress[]>> resolve)
{
    // A resolver may still have an address that a server has left.
    private readonly HashSet<IPAddress> _everOwn = [];

    /// <summary>Whether the resolver denies the name, or gives no address of the fleet. A resolver that is down proves nothing.</summary>
    public async Task<bool> IsPoisonedAsync(string name, IEnumerable<IPEndPoint> servers, CancellationToken cancellationToken)
    {
        _everOwn.UnionWith(servers.Select(server => server.Address));
        try
        {
            return !_everOwn.Overlaps(await resolve(name, cancellationToken));
        }
        catch (SocketException error)
        {
            return error.SocketErrorCode is SocketError.HostNotFound or SocketError.NoData;
        }
    }
}
