using System.Net;

namespace NexaLoak.Orchestrator.Features;

/// <summary>The kernel's counters of one connection, since it began.</summary>
/// <param name="Cookie">Identifies the socket, also after it has closed.</param>
/// <param name="Client">The other end. It never leaves this server.</param>
internal readonly record struct TcpStatistics(ulong Cookie, IPAddress Client)
{
    /// <summary>The shortest recent round trip.</summary>
    public double MinRttMs { get; init; }

    /// <summary>Packets with data that were sent, including retransmissions.</summary>
    public long Packets { get; init; }

    /// <summary>Retransmissions, without those that the client has reported as needless.</summary>
    public long Lost { get; init; }

    /// <summary>Bytes that the client has acknowledged.</summary>
    public long Acknowledged { get; init; }

    /// <summary>For how long data was on its way, without the time in which the client had no room for it.</summary>
    public double BusyMs { get; init; }

    /// <summary>Bytes that wait to be sent or acknowledged now.</summary>
    public long Queued { get; init; }
}
