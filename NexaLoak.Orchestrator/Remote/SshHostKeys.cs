using System.ComponentModel;

namespace NexaLoak.Orchestrator.Remote;

/// <summary>The host keys that the operator's SSH client trusts.</summary>
internal static class SshHostKeys
{
    /// <summary>The target with its host keys. It gets none if they are unknown, or trusted only through a certificate.</summary>
    public static async Task<SshTarget> PinAsync(SshTarget target, CancellationToken cancellationToken) =>
        target.IsLocal || target.HostKeys is not null
            ? target
            : target with
            {
                HostKeys = await FindAsync(await SshConfig.ReadAsync(target, cancellationToken), cancellationToken),
            };

    /// <summary>Lets plain <c>ssh</c> trust a target's pinned keys, unless it has an entry for that address.</summary>
    public static async Task AddAsync(SshTarget target, Action<string> warn, CancellationToken cancellationToken)
    {
        if (target.HostKeys is not { } keys)
        {
            return;
        }

        Dictionary<string, string> config = await SshConfig.ReadAsync(target, cancellationToken);
        if (FilesOf(config, "user") is not [var file, ..] || await FindAsync(config, cancellationToken) is not null)
        {
            return;
        }

        try
        {
            string start = await File.ReadAllTextAsync(file, cancellationToken) is [.., not '\n'] ? "\n" : "";
            await File.AppendAllTextAsync(
                file,
                start + string.Concat(keys.Split('\n').Select(key => $"{NameOf(config)} {key}\n")),
                cancellationToken
            );
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            warn($"Cannot add {target.Host} to {file}: {error.Message} Plain ssh will ask for its host key.");
        }
    }

    private static string NameOf(Dictionary<string, string> config) =>
        config.GetValueOrDefault("hostkeyalias")
        ?? (config["port"] == "22" ? config["hostname"] : $"[{config["hostname"]}]:{config["port"]}");

    // Older clients do not expand the tilde in their output.
    private static string[] FilesOf(Dictionary<string, string> config, string scope) =>
        [
            .. config
                .GetValueOrDefault($"{scope}knownhostsfile", "")
                .Split(' ')
                .Select(file => file is ['~', '/', ..] ? FleetProfile.HomeDirectory + file[1..] : file)
                .Where(File.Exists),
        ];

    private static async Task<string?> FindAsync(Dictionary<string, string> config, CancellationToken cancellationToken)
    {
        List<string[]> entries = [];
        foreach (string file in FilesOf(config, "user").Concat(FilesOf(config, "global")))
        {
            try
            {
                await using var search = new PipedProcess(["ssh-keygen", "-F", NameOf(config), "-f", file]);
                string[] lines = (await search.FinishAsync([], cancellationToken)).Output.Split('\n');
                entries.AddRange(lines.Select(line => line.Split([' ', '\t', '\r'], StringSplitOptions.RemoveEmptyEntries)));
            }
            catch (Win32Exception error)
            {
                throw new OperatorException("Cannot run ssh-keygen on this machine. Install the complete OpenSSH client.", error);
            }
        }

        IEnumerable<string> keys = entries
            .Where(entry => entry is [[not ('#' or '@'), ..], _, _, ..])
            .Select(entry => $"{entry[1]} {entry[2]}")
            .Except(entries.Where(entry => entry is ["@revoked", _, _, _, ..]).Select(entry => $"{entry[2]} {entry[3]}"));
        return string.Join('\n', keys) is { Length: > 0 } found ? found : null;
    }
}
