using System.ComponentModel.DataAnnotations;

namespace Raft.Transport.Grpc;

/// <summary>Limits and times of a <see cref="GrpcRaftTransport"/>. The same limits belong on all nodes of a cluster. Not to be changed once in use.</summary>
public sealed class GrpcTransportOptions
{
    /// <summary>Smallest <see cref="MaxFrameBytes"/>: 64 KiB.</summary>
    public const int MinFrameBytes = 64 * 1024;

    /// <summary>Longest <see cref="Advertise"/>.</summary>
    public const int MostAdvertised = 1024;

    // What the encoding may add to entries, measured by Entry.Size, at most: an eighth, and a kibibyte for the message.
    private const int EncodingDivisor = 8;
    private const int EncodingExtra = 1024;

    /// <summary>
    /// Largest message in bytes, encoded or by <see cref="Raft.Core.Log.Entry.Size"/>, and largest frame that is read. Must be an eighth above the node's limits for
    /// entries and append messages, which are lowered to that otherwise. At least <see cref="MinFrameBytes"/>; 4 MiB unless set.
    /// </summary>
    public int MaxFrameBytes { get; set; } = 4 << 20;

    /// <summary>Messages that may wait for one peer, and as many pieces of snapshots beside them; more are dropped. At least 1.</summary>
    public int MaxQueuedMessages { get; set; } = 4096;

    /// <summary>
    /// Bytes of messages that may wait for one peer, and as many of pieces of snapshots beside them; more are dropped. At least <see cref="MaxFrameBytes"/>;
    /// 32 MiB unless set.
    /// </summary>
    /// <remarks>
    /// Keep it above the node's limits for the entries and for the snapshot chunks in flight to one follower, or the excess is dropped and
    /// sent again.
    /// </remarks>
    public long MaxQueuedBytes { get; set; } = 32 << 20;

    /// <summary>Time for TCP and TLS to be established. Greater than zero.</summary>
    public TimeSpan ConnectTimeout { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Pause before the first attempt to reach a peer again; it doubles with each failure. A peer that calls this node is tried at once. Greater than zero.
    /// </summary>
    public TimeSpan ReconnectDelay { get; set; } = TimeSpan.FromMilliseconds(50);

    /// <summary>Longest pause between attempts; the actual one is drawn from the upper half. At least <see cref="ReconnectDelay"/>.</summary>
    public TimeSpan MaxReconnectDelay { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>Silence on a connection after which the peer is pinged (HTTP/2 PING). At least one second.</summary>
    public TimeSpan KeepAliveInterval { get; set; } = TimeSpan.FromSeconds(2);

    /// <summary>Time for the answer to a ping, after which the connection is given up. At least one second.</summary>
    public TimeSpan KeepAliveTimeout { get; set; } = TimeSpan.FromSeconds(3);

    /// <summary>
    /// Talk without TLS to peers whose address is <c>http://</c> and a loopback one, and listen to callers that come from there. Whoever can run a process
    /// on this machine can then act as any node: for tests and trials.
    /// </summary>
    public bool AllowPlaintextOnLoopback { get; set; }

    /// <summary>
    /// What the application wants the other nodes to know of this one, such as the address of its own API: <see cref="GrpcRaftTransport.AdvertisedBy"/> tells it there. At most
    /// <see cref="MostAdvertised"/> characters.
    /// </summary>
    public string? Advertise { get; set; }

    /// <summary>
    /// Reach a member at its address among the application's peers, even if the log has another one. For a cluster whose members have
    /// moved, and so cannot elect the leader that could change the log. A member that is not among the peers is reached at the address
    /// that it gives when it calls.
    /// </summary>
    public bool PreferPeers { get; set; }

    /// <summary>
    /// The application's peers serve only the first start, so no warning is logged when the log has other addresses. For an application
    /// that keeps the addresses up to date itself.
    /// </summary>
    public bool PeersAreSeeds { get; set; }

    /// <summary>Largest sum of <see cref="Raft.Core.Log.Entry.Size"/> for which <see cref="FrameFor"/> is at most <see cref="MaxFrameBytes"/>.</summary>
    internal long MaxEntriesBytes
    {
        get
        {
            (int ninths, int rest) = Math.DivRem(MaxFrameBytes - EncodingExtra, EncodingDivisor + 1);
            return (ninths * (long)EncodingDivisor) + Math.Min(rest, EncodingDivisor - 1);
        }
    }

    /// <summary>The <see cref="MaxFrameBytes"/> that entries need, measured by <see cref="Raft.Core.Log.Entry.Size"/>.</summary>
    internal static long FrameFor(long entries) => entries + (entries / EncodingDivisor) + EncodingExtra;

    /// <summary>Checks the values.</summary>
    /// <exception cref="ValidationException">A value is out of its bounds; the message names it and the bound.</exception>
    public void Validate()
    {
        Require(MaxFrameBytes >= MinFrameBytes, nameof(MaxFrameBytes), $"at least {MinFrameBytes}");
        Require(MaxQueuedMessages >= 1, nameof(MaxQueuedMessages), "at least 1");
        Require(MaxQueuedBytes >= MaxFrameBytes, nameof(MaxQueuedBytes), $"at least {nameof(MaxFrameBytes)}");
        Require(ConnectTimeout > TimeSpan.Zero, nameof(ConnectTimeout), "greater than zero");
        Require(ReconnectDelay > TimeSpan.Zero, nameof(ReconnectDelay), "greater than zero");
        Require(MaxReconnectDelay >= ReconnectDelay, nameof(MaxReconnectDelay), $"at least {nameof(ReconnectDelay)}");
        Require(KeepAliveInterval >= TimeSpan.FromSeconds(1), nameof(KeepAliveInterval), "at least one second");
        Require(KeepAliveTimeout >= TimeSpan.FromSeconds(1), nameof(KeepAliveTimeout), "at least one second");
        Require(Advertise is null || Advertise.Length <= MostAdvertised, nameof(Advertise), $"at most {MostAdvertised} characters long");

        static void Require(bool holds, string name, string bound)
        {
            if (!holds)
            {
                throw new ValidationException($"{nameof(GrpcTransportOptions)}.{name} must be {bound}.");
            }
        }
    }
}
