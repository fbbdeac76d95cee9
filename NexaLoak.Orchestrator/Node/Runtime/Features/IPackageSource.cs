namespace NexaLoak.Orchestrator.Features;

/// <summary>Gets packages of nexaloak, and engine files, from the fleet.</summary>
internal interface IPackageSource
{
    /// <summary>Opens a package, by the SHA-256 of its content.</summary>
    /// <exception cref="OperatorException">No voter has it, or none can be reached.</exception>
    Task<Stream> OpenAsync(string hash, CancellationToken cancellationToken);

    /// <summary>Appends what is missing of a file to <paramref name="target"/>, and verifies the whole.</summary>
    /// <exception cref="OperatorException">No voter has completed it. What has arrived stays, unless it has proved wrong.</exception>
    Task ResumeAsync(string hash, long size, Stream target, CancellationToken cancellationToken);
}
