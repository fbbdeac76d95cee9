namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>Reads a panel's files, as the panel itself sees them.</summary>
internal interface IPanelFiles
{
    /// <summary>The panel's environment as lines of <c>KEY=VALUE</c>, with its working directory as <c>PWD</c>.</summary>
    Task<string> ReadEnvironmentAsync(CancellationToken cancellationToken);

    /// <summary>Copies a file to this machine, with any write-ahead log beside it. A missing file becomes an empty one.</summary>
    Task CopyAsync(string path, string target, CancellationToken cancellationToken);

    /// <summary>The output of the first program whose path has this prefix, run with <c>version</c>; empty if it cannot be run.</summary>
    Task<string> AskVersionAsync(string prefix, CancellationToken cancellationToken);

    /// <summary>The path of a file on the server itself; <c>null</c> if only the panel's container has it.</summary>
    Task<string?> LocateAsync(string path, CancellationToken cancellationToken);
}
