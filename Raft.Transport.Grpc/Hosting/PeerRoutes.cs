using Microsoft.AspNetCore.Routing;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>
/// Adds optional routes to each server that peers call, whether the routes or the server come first. Used while the application starts.
/// </summary>
internal sealed class PeerRoutes
{
    private readonly List<IEndpointRouteBuilder> _servers = [];
    private Action<IEndpointRouteBuilder>? _map;

    public void AddServer(IEndpointRouteBuilder server)
    {
        _servers.Add(server);
        _map?.Invoke(server);
    }

    /// <summary>Only the first call has an effect.</summary>
    public void SetRoutes(Action<IEndpointRouteBuilder> map)
    {
        if (_map is null)
        {
            _map = map;
            _servers.ForEach(map);
        }
    }
}
