namespace NexaLoak.Orchestrator.Features;

/// <summary>Gets packages of nexaloak from the fleet.</summary>
internal interface IPackageSource
{
    /// <summary>Opens a package, by the SHA-256 of its content.</summary>
    /// <exception cref="OperatorException">No voter has it, or none can be reached.</exception>
    Task<Stream> OpenAsync(string hash, CancellationToken cancellationToken);
}
