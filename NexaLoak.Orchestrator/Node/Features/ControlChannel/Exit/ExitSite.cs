namespace NexaLoak.Orchestrator.Features.ControlChannel.Exit;

/// <summary>What a server needs to call the voters.</summary>
/// <param name="Node">Its name.</param>
/// <param name="AuthorityFile">File with the certificate of the cluster's authority.</param>
/// <param name="KeyFile">File with the key that the fleet knows it by.</param>
/// <param name="RevocationFile">File with the revocations that it has heard of.</param>
internal sealed record ExitSite(string Node, string AuthorityFile, string KeyFile, string RevocationFile)
{
    /// <summary>The revocations in PEM; empty for none.</summary>
    public string ReadRevocations() => File.Exists(RevocationFile) ? File.ReadAllText(RevocationFile) : "";
}
