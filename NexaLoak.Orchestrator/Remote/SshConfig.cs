using System.ComponentModel;

namespace NexaLoak.Orchestrator.Remote;

/// <summary>Asks the SSH client what the operator's config says about a server.</summary>
internal static class SshConfig
{
    /// <summary>The client's arguments that name a server.</summary>
    public static string[] Destination(SshTarget target) =>
        [
            .. target.User is { } user ? ["-l", user] : Array.Empty<string>(),
            .. target.Port is { } port ? ["-p", $"{port}"] : Array.Empty<string>(),
            .. target.IdentityFile is { } key ? ["-i", key, "-o", "IdentitiesOnly=yes"] : Array.Empty<string>(),
            .. target.ConfigHost is null ? Array.Empty<string>() : [$"-oHostName={target.Host}"],
            "--",
            target.ConfigHost ?? target.Host,
        ];

    /// <summary>The settings for a server, by their names in lower case. A repeated setting has one value on each line.</summary>
    /// <exception cref="OperatorException">The client is missing, or rejects its config.</exception>
    public static async Task<Dictionary<string, string>> ReadAsync(SshTarget target, CancellationToken cancellationToken)
    {
        SshResult result;
        try
        {
            await using var client = new PipedProcess(["ssh", "-G", .. Destination(target)]);
            result = await client.FinishAsync([], cancellationToken);
        }
        catch (Win32Exception error)
        {
            throw new OperatorException(
                "Cannot run ssh on this machine. Install the OpenSSH client, for example with 'apt install openssh-client'.",
                error
            );
        }

        return result.ExitCode != 0
            ? throw new OperatorException($"ssh rejects its settings for {target}: {result.Reason} Check ~/.ssh/config.")
            : result
                .Output.Split('\n')
                .Select(line => line.Split(' ', 2))
                .Where(pair => pair.Length == 2)
                .GroupBy(pair => pair[0], pair => pair[1])
                .ToDictionary(values => values.Key, values => string.Join('\n', values));
    }

    /// <summary>The same login at another address, with the same account, port, key and jump host.</summary>
    public static async Task<SshTarget> MoveAsync(SshTarget target, string address, CancellationToken cancellationToken)
    {
        SshTarget plain = target with { Host = address, ConfigHost = null };
        SshTarget aliased = plain with { ConfigHost = target.ConfigHost ?? target.Host };
        HashSet<KeyValuePair<string, string>> differences = [.. await ReadAsync(plain, cancellationToken)];
        differences.SymmetricExceptWith(await ReadAsync(aliased, cancellationToken));
        return differences.All(setting => setting.Key is "host" or "controlpath") ? plain : aliased;
    }
}
