using Raft.Core.Consensus;
using Raft.Core.Groups;
using Raft.Core.Node;
using Raft.Core.Node.Snapshots;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>What a hosted node is told, usually by a section of the configuration. Checked when the application starts.</summary>
public sealed class RaftHostOptions
{
    /// <summary>Value of <see cref="Listen"/> that leaves it to the application to call <see cref="RaftListenExtensions.ListenRaft"/>.</summary>
    public const string ListenNowhere = "none";

    /// <summary>Name of the cluster, the same on all nodes; see <see cref="Security.NodeIdentity.IsValidClusterId"/>.</summary>
    public string? ClusterId { get; set; }

    /// <summary>Number of this node, at least 1; one of the keys of <see cref="Peers"/> unless it joins.</summary>
    public ulong NodeId { get; set; }

    /// <summary>Derives <see cref="NodeId"/> from the host name, so that all nodes can share one configuration.</summary>
    public NodeIdSource NodeIdFrom { get; set; }

    /// <summary>The host name that <see cref="NodeIdFrom"/> uses; <c>null</c> for the system's.</summary>
    public string? HostName { get; set; }

    /// <summary>
    /// The members that found the cluster, this node too: number and address, such as <c>"1": "https://10.0.0.1:7000"</c>. They must be the same on all of them,
    /// because the log of each begins with them; whom the cluster has later it keeps in the log. For a node that joins (<see cref="Join"/>): its own
    /// number and address, and those of other members if it shall reach them before they call.
    /// </summary>
    public Dictionary<string, string> Peers { get; } = [];

    /// <summary>
    /// The node joins a cluster that exists: it waits until a leader that has added it calls, and founds none. Of no effect once the node has a log, so it may
    /// remain set.
    /// </summary>
    public bool Join { get; set; }

    /// <inheritdoc cref="RaftNodeOptions.WaitForAllFounders"/>
    /// <remarks>If it is not set, it is on for a sole founder, whose first start then needs no other node.</remarks>
    public bool WaitForAllFounders
    {
        get => ChosenWaitForAllFounders == true;
        set => ChosenWaitForAllFounders = value;
    }

    /// <summary><c>null</c> unless <see cref="WaitForAllFounders"/> was set.</summary>
    internal bool? ChosenWaitForAllFounders { get; set; }

    /// <summary>
    /// The bearer token that callers of <see cref="RaftAdminEndpoints.MapRaftAdmin"/> must send: at least 16 printable ASCII characters,
    /// or <c>null</c> or empty for none.
    /// </summary>
    public string? AdminToken { get; set; }

    /// <summary>The node's credentials.</summary>
    public RaftTlsOptions Tls { get; } = new();

    /// <summary>
    /// Where to listen for other nodes, <c>IP:PORT</c>, or <see cref="ListenNowhere"/>. Unless set, the node's own address in <see cref="Peers"/>; when that is
    /// a host name, its port on all addresses.
    /// </summary>
    public string? Listen { get; set; }

    /// <summary>
    /// A file that <see cref="RaftNode.BackupAsync"/> wrote, with which the node begins while its storage is empty: the same one on all
    /// founders. Remove it once the cluster serves, or a node that loses its disk restores the file again. An intact file that the state
    /// machine cannot read stops the node after it was stored, so empty the storage before you try another.
    /// </summary>
    public string? Restore { get; set; }

    /// <summary>
    /// A backup file to restore into the state machine instead of starting the node, which needs no other option. The host prints what the
    /// file holds, and ends its start with <see cref="Microsoft.Extensions.Hosting.HostAbortedException"/>. If nothing catches that, the
    /// process exits with code 0.
    /// </summary>
    public string? VerifyBackup { get; set; }

    /// <summary>
    /// Prints what the stopped node holds, and the value for <see cref="Recover"/>. It ends like <see cref="VerifyBackup"/>.
    /// </summary>
    public bool Inspect { get; set; }

    /// <summary>
    /// The value that <see cref="Inspect"/> printed. It makes this node the only member of a cluster that has lost its majority, and ends
    /// like <see cref="VerifyBackup"/>. At later starts it only causes a warning.
    /// </summary>
    /// <remarks>
    /// A node that still has data from before the recovery refuses to start with it, and so does the named node if it has none. With
    /// groups, it recovers all of them.
    /// </remarks>
    public string? Recover { get; set; }

    /// <summary>
    /// Makes the durable storage use its portable disk layer on Linux too, as it does on Windows and macOS. For development only: its
    /// durability is weaker.
    /// </summary>
    public bool PortableDisk { get; set; }

    /// <summary>Length of a tick, at most a minute; the times of <see cref="Consensus"/> are counted in it.</summary>
    public TimeSpan TickInterval { get; set; } = TimeSpan.FromMilliseconds(100);

    /// <inheritdoc cref="RaftNodeOptions.MailboxCapacity"/>
    public int MailboxCapacity { get; set; } = 65_536;

    /// <inheritdoc cref="RaftNodeOptions.MailboxBytes"/>
    public long MailboxBytes { get; set; } = 64 << 20;

    /// <inheritdoc cref="RaftNodeOptions.EventCapacity"/>
    public int EventCapacity { get; set; } = 256;

    /// <inheritdoc cref="RaftNodeOptions.MaxStaleness"/>
    public TimeSpan MaxStaleness { get; set; } = TimeSpan.FromSeconds(1);

    /// <inheritdoc cref="RaftNodeOptions.ChecksumInterval"/>
    public TimeSpan ChecksumInterval
    {
        get => FixedChecksumInterval ?? TimeSpan.FromSeconds(10);
        set => FixedChecksumInterval = value;
    }

    /// <summary><c>null</c> unless <see cref="ChecksumInterval"/> was set.</summary>
    internal TimeSpan? FixedChecksumInterval { get; set; }

    /// <inheritdoc cref="RaftNodeOptions.AcceptChangedStateUntil"/>
    public DateTimeOffset? AcceptChangedStateUntil { get; set; }

    /// <inheritdoc cref="RaftNodeOptions.MaxWriteStallTicks"/>
    public int MaxWriteStallTicks { get; set; } = 50;

    /// <inheritdoc cref="RaftNodeOptions.MaxSlowDiskTicks"/>
    public int MaxSlowDiskTicks { get; set; } = 50;

    /// <inheritdoc cref="RaftNodeOptions.MaxApplyStallTicks"/>
    public int MaxApplyStallTicks { get; set; } = 100;

    /// <inheritdoc cref="RaftNodeOptions.MaxApplyBacklog"/>
    public int MaxApplyBacklog { get; set; } = 1_000;

    /// <inheritdoc cref="RaftNodeOptions.GrowThreadPool"/>
    public bool GrowThreadPool { get; set; } = true;

    /// <inheritdoc cref="RaftNodeOptions.StopWhenRemoved"/>
    public bool StopWhenRemoved { get; set; }

    /// <inheritdoc cref="RaftNodeOptions.StopTimeout"/>
    /// <remarks>Below the application's own shutdown timeout, which would cut it short.</remarks>
    public TimeSpan StopTimeout { get; set; } = TimeSpan.FromMilliseconds(900);

    /// <summary>Timing in ticks, and limits.</summary>
    public RaftOptions Consensus { get; set; } = new();

    /// <summary>When snapshots are taken, of a state machine that can be saved.</summary>
    public SnapshotPolicy Snapshots { get; set; } = new();

    /// <summary>Limits of the groups, for a node with <c>UseGroups</c>.</summary>
    public RaftGroupOptions Groups { get; set; } = new();

    /// <summary>Limits and times of the transport.</summary>
    public GrpcTransportOptions Transport { get; } = new();
}
