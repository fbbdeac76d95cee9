namespace NexaLoak.Orchestrator.Demo.Chaos.Schedule;

/// <summary>The faults and operator actions, by the names that events and the chart use.</summary>
internal static class Faults
{
    /// <summary>The node and its engine are killed, and restarted later.</summary>
    public const string Kill = "kill";

    /// <summary>A provisioned server is killed, and never starts again.</summary>
    public const string Destroy = "destroy";

    /// <summary>The leader and another voter are killed.</summary>
    public const string LoseQuorum = "lose-quorum";

    /// <summary>The node is suspended, and its engine keeps serving.</summary>
    public const string PauseNode = "pause-node";

    /// <summary>All processes of a server are suspended.</summary>
    public const string PauseServer = "pause-server";

    /// <summary>The engine is suspended, and its node keeps running.</summary>
    public const string HangEngine = "hang-engine";

    /// <summary>No packet passes between a server and the others.</summary>
    public const string Partition = "partition";

    /// <summary>The server cannot connect to the others, which can connect to it.</summary>
    public const string CutOutbound = "cut-outbound";

    /// <summary>The others cannot connect to the server, which can connect to them.</summary>
    public const string CutInbound = "cut-inbound";

    /// <summary>No packet passes between an exit node and the current leader.</summary>
    public const string CutLeader = "cut-leader";

    /// <summary>Random packets between a server and the others are dropped.</summary>
    public const string PacketLoss = "packet-loss";

    /// <summary>All packets between a server and the others are delayed.</summary>
    public const string Delay = "delay";

    /// <summary>The server cannot reach the website.</summary>
    public const string CutEgress = "cut-egress";

    /// <summary>The data directory has no free space.</summary>
    public const string FullDisk = "full-disk";

    /// <summary>The node's system clock jumps, and jumps back later.</summary>
    public const string ClockJump = "clock-jump";

    /// <summary>The censor blocks a server's addresses in all networks of the users.</summary>
    public const string Ban = "ban";

    /// <summary>DPI in one network stalls each connection to a server after 25 packets.</summary>
    public const string DpiStall = "dpi-stall";

    /// <summary>The DNS provider's API fails.</summary>
    public const string DnsApi = "dns-api";

    /// <summary>The cloud provider's API fails.</summary>
    public const string CloudApi = "cloud-api";

    /// <summary>The chat services drop all packets.</summary>
    public const string ChatApi = "chat-api";

    /// <summary>The operator drains a server, and undrains it later.</summary>
    public const string Drain = "drain";

    /// <summary>The operator restarts a VPN service.</summary>
    public const string Restart = "restart";

    /// <summary>The operator rolls out a changed VPN config.</summary>
    public const string Rollout = "rollout";

    /// <summary>The operator rolls out a VPN config that the engine accepts, and that loads no page.</summary>
    public const string BadConfig = "bad-config";

    /// <summary>The operator sets a VPN config for a group that has no users, and does not force it.</summary>
    public const string MistypedGroup = "mistyped-group";

    /// <summary>The operator removes a provisioned server, which the fleet then deletes.</summary>
    public const string Remove = "remove";

    /// <summary>The operator replaces a provisioned server.</summary>
    public const string Replace = "replace";
}
