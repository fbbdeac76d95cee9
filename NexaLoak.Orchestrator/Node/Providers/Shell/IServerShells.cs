using System.Net;

namespace NexaLoak.Orchestrator.Providers.Shell;

/// <summary>Opens shells on other servers.</summary>
internal interface IServerShells
{
    /// <summary>Connects, if the server has the one host key that it must have. Whoever answers with another one is told nothing.</summary>
    /// <exception cref="ShellException">It does not answer, or is another one.</exception>
    Task<IServerShell> ConnectAsync(IPEndPoint server, string user, SshKey hostKey, SshKey ownKey, CancellationToken cancellationToken);
}
