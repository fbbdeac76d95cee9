namespace NexaLoak.Orchestrator.Fleet.Vpn;

/// <summary>How this server's VPN service fares.</summary>
internal enum VpnServiceState
{
    /// <summary>The node does not run it.</summary>
    Elsewhere,

    /// <summary>There is no configuration for it yet.</summary>
    Unconfigured,

    /// <summary>Its process runs.</summary>
    Running,

    /// <summary>Its process has ended or can't be started.</summary>
    Stopped,
}
