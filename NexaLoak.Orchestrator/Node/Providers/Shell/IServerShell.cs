namespace NexaLoak.Orchestrator.Providers.Shell;

/// <summary>A shell on another server.</summary>
internal interface IServerShell : IAsyncDisposable
{
    /// <summary>How long the server takes to answer, at best.</summary>
    TimeSpan Latency { get; }

    /// <summary>Runs a command to its end. Secrets belong into the input: everybody on the server can read the command.</summary>
    /// <param name="command">The command, for a shell.</param>
    /// <param name="input">What it reads.</param>
    /// <param name="output">Gets what it writes, piece by piece, while it runs.</param>
    /// <param name="limit">How long it may take. The server ends it then, too.</param>
    /// <param name="cancellationToken">Ends the wait; the command may go on until its limit.</param>
    /// <returns>Its exit code.</returns>
    /// <exception cref="ShellException">The connection broke off, or the command did not end in time.</exception>
    Task<int> RunAsync(string command, Stream input, Action<ReadOnlyMemory<byte>> output, TimeSpan limit, CancellationToken cancellationToken);
}
