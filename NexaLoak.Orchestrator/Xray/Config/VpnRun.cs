namespace NexaLoak.Orchestrator.Xray.Config;

/// <summary>Who runs this server's VPN service.</summary>
internal enum VpnRun
{
    /// <summary>Somebody else: the node only watches its port.</summary>
    Elsewhere,

    /// <summary>The node, as a process that ends with it.</summary>
    Child,

    /// <summary>systemd, as a unit that outlives the node.</summary>
    Unit,
}
