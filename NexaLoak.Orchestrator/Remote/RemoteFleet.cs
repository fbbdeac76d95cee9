using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Operator;

namespace NexaLoak.Orchestrator.Remote;

/// <summary>
/// Reaches the fleet of a profile over SSH. It chooses one server before any command is sent, so no command is sent twice.
/// </summary>
/// <param name="profile">The servers to try.</param>
/// <param name="warnings">Gets one line for each server that was skipped because of an error.</param>
internal sealed class RemoteFleet(FleetProfile profile, TextWriter warnings) : INodeChannel
{
    private readonly Dictionary<string, string> _failures = [];
    private NodeLogin? _chosen;

    /// <summary>Whether it may look for servers at addresses that are not in the profile.</summary>
    public bool FollowsMoves { get; init; } = true;

    /// <summary>Gets the login when the command has finished with it, and may hand it over to another process.</summary>
    public Action<FleetProfile, NodeLogin>? Finished { get; init; }

    /// <summary>The servers that it tries.</summary>
    public FleetProfile Profile => profile;

    /// <summary>The login to the chosen server.</summary>
    public SshSession Session => Chosen.Session;

    /// <summary>The chosen server.</summary>
    public NodeLogin Chosen => _chosen ?? throw new InvalidOperationException("No server has been chosen yet.");

    // A separate file, so that commands rewrite the profile only when the fleet has moved.
    private string LastServerFile => Path.ChangeExtension(profile.FilePath, "last");

    /// <inheritdoc/>
    public async Task<string> OpenAsync(CancellationToken cancellationToken) =>
        (_chosen ??= await ChooseAsync(cancellationToken)).Server.Name;

    /// <inheritdoc/>
    public SocketsHttpHandler CreateHandler() => NodeLogin.HandlerFor(() => (Session, Chosen.Server));

    /// <summary>A client for the chosen node's status, and the address to give it.</summary>
    public async Task<(StatusClient Client, Uri Api)> OpenStatusAsync(CancellationToken cancellationToken)
    {
        await OpenAsync(cancellationToken);
        return (new StatusClient(CreateHandler(), NodeLogin.StatusTimeout), NodeLogin.Api);
    }

    public void Dispose()
    {
        using NodeLogin? login = Interlocked.Exchange(ref _chosen, null);
        if (login is not null)
        {
            Finished?.Invoke(profile, login);
        }
    }

    // Without a voter that has a leader, the best other node still answers, so that 'status' can show the outage.
    private async Task<NodeLogin> ChooseAsync(CancellationToken cancellationToken)
    {
        string? last = File.Exists(LastServerFile) ? await File.ReadAllTextAsync(LastServerFile, cancellationToken) : null;
        string domain = profile.CurrentDomain ?? profile.Domain;
        var finder = new ServerFinder(domain, Warn);
        NodeLogin? best = await TryAsync(profile.Servers.OrderByDescending(server => server.Name == last), null, finder, cancellationToken);
        if (FollowsMoves)
        {
            NodeStatus? status = best is { IsCurrent: true } ? best.Status : null;
            List<FleetServer> changed = await finder.FindAsync(profile.Servers, status, cancellationToken);
            FleetServer[] moved = [.. changed.Where(server => server.AddressWithoutSsh is null)];
            await UpdateProfileAsync(changed, moved, status?.Domain.Name ?? domain, cancellationToken);
            Array.ForEach(moved, server => _failures.Remove(server.Name));
            best = await TryAsync(moved, best, finder, cancellationToken);
        }

        if (best is null)
        {
            throw OperatorException.Unavailable(
                _failures.Count == 0
                    ? $"{profile.FilePath} lists no server to use. Add one, or run the command as root on a voter."
                    : $"No server of {profile.Domain} can be used. "
                        + string.Join(' ', _failures.Select(failure => $"{failure.Key}: {failure.Value}"))
                        + $" If a server has a new address or host key, run 'nexaloak up USER@ADDRESS --domain {domain}'."
                        + " If all voters are lost or reinstalled, run 'nexaloak up USER@ADDRESS --restore'."
            );
        }

        foreach ((string server, string message) in _failures)
        {
            // No named server is removed on another's word, because a compromised one could then drop all the others.
            string reason =
                best.IsCurrent && best.Status.Nodes.All(node => node.Name != server)
                    ? $"It has left the fleet. If it was compromised, run 'nexaloak servers remove {server} --seized' here, so that no "
                        + $"command goes to it. Otherwise delete it from {profile.FilePath}."
                    : message;
            warnings.WriteLine($"nexaloak: using {best.Server.Name} instead of {server}. {reason}");
        }

        if (FollowsMoves && best.IsCurrent)
        {
            await LearnVotersAsync(best, cancellationToken);
        }

        if (best.Server.Name != (last ?? profile.Servers[0].Name))
        {
            await RememberAsync(best.Server.Name, cancellationToken);
        }

        return best;
    }

    private async Task<NodeLogin?> TryAsync(
        IEnumerable<FleetServer> servers,
        NodeLogin? best,
        ServerFinder finder,
        CancellationToken cancellationToken
    )
    {
        foreach (FleetServer server in servers.TakeWhile(_ => best is not { IsCurrent: true }))
        {
            try
            {
                NodeLogin next = await NodeLogin.OpenAsync(server, cancellationToken);
                (best, NodeLogin? worse) = best is null || next.Rank > best.Rank ? (next, best) : (best, next);
                worse?.Dispose();
            }
            catch (OperatorException error)
            {
                _failures[server.Name] = error.Message;
                finder.NoteFailure(server, error);
            }
        }

        return best;
    }

    private async Task UpdateProfileAsync(
        List<FleetServer> changed,
        FleetServer[] moved,
        string domain,
        CancellationToken cancellationToken
    )
    {
        try
        {
            // Another command may have changed the file during the logins.
            if ((changed.Count > 0 || (profile.CurrentDomain ?? domain) != domain) && FleetProfile.Load(profile.Domain) is { } saved)
            {
                FleetServer[] servers = [.. saved.Servers.Select(old => changed.Find(server => server.Name == old.Name) ?? old)];
                (saved with { Servers = servers, CurrentDomain = saved.CurrentDomain is null ? null : domain }).Save();
            }

            foreach (FleetServer server in moved)
            {
                await SshHostKeys.AddAsync(server.Target, Warn, cancellationToken);
            }
        }
        catch (OperatorException error)
        {
            Warn(error.Message);
        }
    }

    private async Task LearnVotersAsync(NodeLogin login, CancellationToken cancellationToken)
    {
        try
        {
            if (
                FleetProfile.Load(profile.Domain) is { } saved
                && saved.Servers.FirstOrDefault(server => server.Name == login.Server.Name) is { } source
                && await LearnedVoters.UpdateAsync(saved.Servers, source, login.Status, cancellationToken) is var servers
                && !servers.ToHashSet().SetEquals(saved.Servers)
            )
            {
                (saved with { Servers = servers }).Save();
            }
        }
        catch (OperatorException error)
        {
            Warn(error.Message);
        }
    }

    private void Warn(string line) => warnings.WriteLine($"nexaloak: {line}");

    private async Task RememberAsync(string server, CancellationToken cancellationToken)
    {
        try
        {
            await File.WriteAllTextAsync(LastServerFile, server, cancellationToken);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            warnings.WriteLine($"nexaloak: cannot remember to try {server} first: {error.Message}");
        }
    }
}
