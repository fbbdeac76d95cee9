using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Features;

/// <summary>
/// Has this server's network changed. Only root may do that: a node that is root runs the script <c>change-network</c> itself, and for the others a service of the system's does, which the package
/// installs. Both read what the node has written down.
/// </summary>
/// <param name="dataDirectory">The data folder.</param>
/// <param name="launcher">Starts the script.</param>
/// <param name="time">Paces the looks.</param>
internal sealed class NetworkChanges(string dataDirectory, ChildLauncher launcher, TimeProvider time)
{
    /// <summary>The part that leads users on to other servers.</summary>
    public const string Forwards = "forwards";

    /// <summary>The part that connects this server to the mesh.</summary>
    public const string Mesh = "mesh";

    /// <summary>The part that opens ports in this server's firewall.</summary>
    public const string Ports = "ports";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);
    private readonly RootRequests _requests = new(Path.Combine(dataDirectory, "network"));

    /// <summary>Whether a part was ever asked for, by an earlier run perhaps.</summary>
    public bool HasAsked(string part) => File.Exists(_requests.PathOf(part));

    /// <summary>The lines that a part was last asked for with.</summary>
    public string[] LastAsked(string part) => HasAsked(part) ? File.ReadAllLines(_requests.PathOf(part)) : [];

    /// <summary>Has one part of the network be as it is wanted from now on.</summary>
    /// <param name="part">Name of the script's function that reads it.</param>
    /// <param name="wanted">Lines for that; none to have everything as it was.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="OperatorException">It can't be done.</exception>
    public async Task ApplyAsync(string part, string wanted, CancellationToken cancellationToken)
    {
        try
        {
            _requests.Write(part, wanted);
            if (!Environment.IsPrivilegedProcess)
            {
                _requests.Submit();
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new OperatorException($"{_requests.PathOf(part)} can't be written: {error.Message}", error);
        }

        if (Environment.IsPrivilegedProcess)
        {
            string script = Script("requests.sh") + Script("change-network");
            string[] command = ["/bin/bash", "-c", script, "change-network", _requests.Directory, part];
            ProgramOutcome run = await ProgramOutcome.OfAsync(launcher, command, cancellationToken).ConfigureAwait(false);
            if (!run.IsSuccess)
            {
                throw new OperatorException($"This server's network can't be changed: {run.LastLine}");
            }
        }

        string trouble = await _requests.WaitForAnswerAsync(part, wanted, Patience, time, cancellationToken).ConfigureAwait(false)
            ?? $"the node is not root, and its request in {_requests.Directory} got no answer. The Debian package answers requests in "
            + "/var/lib/nexaloak: see 'systemctl status nexaloak-network.path'. Without the package, run the node as root.";
        if (trouble.Length > 0)
        {
            throw new OperatorException($"This server's network can't be changed: {trouble}");
        }
    }

    private static string Script(string name)
    {
        using Stream script = typeof(NetworkChanges).Assembly.GetManifestResourceStream(name)!;
        using var reader = new StreamReader(script);
        return reader.ReadToEnd();
    }
}
