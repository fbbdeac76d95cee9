namespace NexaLoak.Orchestrator.Api.Operator;

/// <summary>Connects to the operator socket of a node on another machine.</summary>
internal interface INodeChannel : IDisposable
{
    /// <summary>Chooses the node and logs in, unless that is done. It may prompt the operator, so no request timeout applies.</summary>
    /// <returns>The node's name.</returns>
    /// <exception cref="OperatorException">No node can be reached.</exception>
    Task<string> OpenAsync(CancellationToken cancellationToken);

    /// <summary>A handler that sends all requests to the chosen node.</summary>
    SocketsHttpHandler CreateHandler();
}
