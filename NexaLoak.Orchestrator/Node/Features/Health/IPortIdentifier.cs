using System.Net;

namespace NexaLoak.Orchestrator.Features.Health;

/// <summary>Who answers at a VPN port.</summary>
internal enum PortIdentity
{
    /// <summary>The port is closed, or the fleet's own servers present no certificate by which to recognize them.</summary>
    Unknown,

    /// <summary>A server of the fleet.</summary>
    Fleet,

    /// <summary>Something accepts the connection, and closes it or stays silent. A busy or broken server does that too.</summary>
    Silent,

    /// <summary>Something that has another certificate, rejects the fleet's name, or does not speak TLS.</summary>
    Stranger,
}

/// <summary>The network access of <see cref="StrangerDetection"/>.</summary>
internal interface IPortIdentifier
{
    /// <summary>Tests the ports at once, and returns one result for each.</summary>
    Task<PortIdentity[]> IdentifyAsync(IReadOnlyList<IPEndPoint> ports, CancellationToken cancellationToken);
}
