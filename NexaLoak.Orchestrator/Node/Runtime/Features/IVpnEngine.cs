namespace NexaLoak.Orchestrator.Features;

/// <summary>The program that serves the VPN here, for whoever else has a use for it. Thread-safe.</summary>
internal interface IVpnEngine
{
    /// <summary>How to start it with a configuration of one's own.</summary>
    /// <param name="file">The configuration.</param>
    /// <param name="cancellationToken">Ends the search.</param>
    /// <returns>The command, and whether the program is Xray: else it is V2Ray.</returns>
    /// <exception cref="OperatorException">There is none, or it can't be used.</exception>
    Task<(IReadOnlyList<string> Command, bool IsXray)> FindAsync(string file, CancellationToken cancellationToken);
}
