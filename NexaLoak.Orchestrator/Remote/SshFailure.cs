using System.Security.Authentication;
using System.Text.RegularExpressions;

namespace NexaLoak.Orchestrator.Remote;

/// <summary>Turns what the SSH client printed for a failed login into one message with cause and remedy.</summary>
internal static partial class SshFailure
{
    /// <param name="target">The server.</param>
    /// <param name="result">How the client ended.</param>
    /// <param name="couldPrompt">Whether the client could ask for a password or passphrase.</param>
    public static OperatorException Explain(SshTarget target, SshResult result, bool couldPrompt)
    {
        string login = target.ToCommand();
        if (Has(SshConnection.PinnedAlias) && Has("Host key verification failed"))
        {
            return HostKeyFailure(
                $"The machine at {target} does not have the SSH host key in the fleet profile, so nothing was sent to it. "
                    + "The address has a new owner, the server was reinstalled, or the connection is being intercepted."
            );
        }

        if (Has("REMOTE HOST IDENTIFICATION HAS CHANGED") || Has("REVOKED HOST KEY"))
        {
            string fingerprint = Fingerprint().Match(result.Error) is { Success: true } key ? $" to {key.Value}" : "";
            string host = ChangedHost().Match(result.Error) is { Success: true } name ? name.Groups[1].Value : target.Host;
            string file = KnownHostsFile().Match(result.Error) is { Success: true } path ? $"-f \"{path.Groups[1].Value}\" " : "";
            return HostKeyFailure(
                $"The SSH host key of {host} has changed{fingerprint}. "
                    + "The server was reinstalled, the address has a new owner, or the connection is being intercepted. "
                    + $"If the provider's console shows this fingerprint, remove the old key with 'ssh-keygen {file}-R \"{host}\"'."
            );
        }

        if (Has("Host key verification failed"))
        {
            return HostKeyFailure(
                $"The SSH host key of {target} is unknown and was not confirmed. Run '{login}' once and check the fingerprint, "
                    + "or give 'nexaloak up' the option --accept-new-host-keys."
            );
        }

        if (Has("Permission denied (") || Has("Too many authentication failures"))
        {
            return new OperatorException(
                $"The SSH login to {target} was refused: {result.Reason} Check the user name and the key or password with '{login}'."
                    + (Has("UNPROTECTED PRIVATE KEY FILE") ? " The key file is ignored until you restrict it with 'chmod 600'." : "")
                    + (couldPrompt ? "" : " Without a terminal, a password or passphrase needs ssh-agent or SSH_ASKPASS.")
            );
        }

        if (Has("Could not resolve hostname"))
        {
            return OperatorException.Unavailable($"Cannot reach {target}: {result.Reason} Check the spelling, or use the IP address.");
        }

        return Has("connect to host") || Has("timed out") || Has("Connection closed") || Has("Connection reset")
            ? OperatorException.Unavailable(
                $"Cannot reach {target} over SSH: {result.Reason} Check the address and the SSH port, that the server is running, "
                    + "and that its firewall allows SSH from this machine."
            )
            : new OperatorException($"The SSH login to {target} failed: {result.Reason} Check that '{login}' opens a shell.");

        bool Has(string text) => result.Error.Contains(text, StringComparison.Ordinal);
    }

    /// <summary>Whether a login failed because of the host key, and so before any credential was sent.</summary>
    public static bool IsHostKey(OperatorException failure) => failure.InnerException is AuthenticationException;

    private static OperatorException HostKeyFailure(string message) => new(message, new AuthenticationException());

    [GeneratedRegex("SHA256:[A-Za-z0-9+/]+")]
    private static partial Regex Fingerprint();

    [GeneratedRegex(@"[Hh]ost key for (\S+) has changed")]
    private static partial Regex ChangedHost();

    [GeneratedRegex(@"Offending \S+ key in (.+):[0-9]+")]
    private static partial Regex KnownHostsFile();
}
