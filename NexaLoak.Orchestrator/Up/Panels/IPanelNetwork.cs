using System.Net;
using System.Net.Sockets;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>Uses the network from a panel's server, where its local listeners are reachable too.</summary>
internal interface IPanelNetwork
{
    /// <summary>Sends every request to a listener. If that is closed, the error has a <see cref="SocketException"/>.</summary>
    HttpMessageHandler ConnectTo(PanelSubscription listener);

    /// <summary>The addresses of a host name; none if it is unknown.</summary>
    Task<IPAddress[]> ResolveAsync(string name, CancellationToken cancellationToken);
}
