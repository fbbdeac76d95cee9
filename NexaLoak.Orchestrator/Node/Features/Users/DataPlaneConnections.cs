using System.Net;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>
/// The connections of an engine in the data plane. The data plane reads the access log even while no node runs, and it ends connections
/// itself, because a kernel with Yama lets only an ancestor of the engine do that.
/// </summary>
internal sealed class DataPlaneConnections(DataPlaneClient dataPlane) : IEngineConnections
{
    /// <inheritdoc/>
    public IReadOnlyList<KeyValuePair<IPEndPoint, string>> Find(Func<string, IPAddress, bool> matches) =>
        [
            .. dataPlane
                .Send(new DataPlaneRequest { Action = DataPlaneAction.ListConnections, Program = DataPlaneClient.Engine })
                .Connections.Select(connection => KeyValuePair.Create(IPEndPoint.Parse(connection.Key), connection.Value))
                .Where(connection => matches(connection.Value, connection.Key.Address)),
        ];

    /// <inheritdoc/>
    public int Disconnect(IEnumerable<IPEndPoint> clients) =>
        dataPlane
            .Send(
                new DataPlaneRequest
                {
                    Action = DataPlaneAction.EndConnections,
                    Program = DataPlaneClient.Engine,
                    Clients = { clients.Select(client => client.ToString()) },
                }
            )
            .EndedConnections;
}
