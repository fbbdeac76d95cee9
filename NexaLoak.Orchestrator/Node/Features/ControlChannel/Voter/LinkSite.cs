namespace NexaLoak.Orchestrator.Features.ControlChannel.Voter;

/// <summary>What a voter tells to others of its own configuration.</summary>
/// <param name="AuthorityFile">File with the certificate of the cluster's authority.</param>
/// <param name="VpnPort">TCP port of its VPN service.</param>
internal sealed record LinkSite(string AuthorityFile, int VpnPort)
{
    /// <summary>Whether it gives a rebooted exit node its state without asking a majority.</summary>
    public bool BootstrapsExitsWithoutQuorum { get; init; }
}
