using System.Net;
using System.Net.Sockets;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Membership.Addresses;

namespace NexaLoak.Orchestrator.Remote;

/// <summary>
/// Finds the servers of a profile at new addresses. The fleet's status and DNS only suggest where to look: an address counts once the
/// machine there has proved the server's host key, and its node has the server's name.
/// </summary>
/// <param name="domain">The fleet's name in DNS.</param>
/// <param name="report">Gets a line about each search.</param>
internal sealed class ServerFinder(string domain, Action<string> report)
{
    private readonly HashSet<string> _failed = [];

    // Each attempt there would cost a timeout.
    private readonly HashSet<(string Host, int? Port)> _unreachable = [];

    /// <summary>Records a failed login.</summary>
    public void NoteFailure(FleetServer server, OperatorException failure)
    {
        _failed.Add(server.Name);
        NoteIfUnreachable(server.Target, failure);
    }

    /// <summary>Returns the entries that have changed.</summary>
    /// <param name="servers">The profile's servers.</param>
    /// <param name="status">The status of a voter with a leader; <c>null</c> to look for the failed servers in DNS.</param>
    /// <param name="cancellationToken">Ends the search.</param>
    public async Task<List<FleetServer>> FindAsync(
        IEnumerable<FleetServer> servers,
        NodeStatus? status,
        CancellationToken cancellationToken
    )
    {
        List<FleetServer> changed = [];
        string[]? published = null;
        foreach (FleetServer server in servers.Where(server => !server.Target.IsLocal))
        {
            string? listed = status?.Nodes.FirstOrDefault(node => node.Name == server.Name)?.Address;
            bool hasFailed = _failed.Contains(server.Name);

            // A name, a tunnel or a private network stays in use for as long as it works.
            bool isOutdated =
                listed is not null
                && listed != server.Target.Host
                && listed != server.AddressWithoutSsh
                && IPAddress.TryParse(server.Target.Host, out IPAddress? host)
                && host.AddressFamily == AddressFamily.InterNetwork
                && AddressRanges.IsPublic(host);
            if (!hasFailed && !isOutdated)
            {
                continue;
            }

            IEnumerable<string?> addresses = status is null ? published ??= await ResolveAsync(cancellationToken) : new[] { listed };
            if (await SearchAsync(server, addresses, cancellationToken) is { } moved)
            {
                report($"{server.Name} has moved from {server.Target} to {moved.Target}, and has the same SSH host key.");
                changed.Add(moved);
            }
            else if (isOutdated)
            {
                changed.Add(server with { AddressWithoutSsh = listed });
            }
        }

        return changed;
    }

    private async Task<FleetServer?> SearchAsync(FleetServer server, IEnumerable<string?> addresses, CancellationToken cancellationToken)
    {
        foreach (string address in addresses.OfType<string>().Where(address => IPAddress.TryParse(address, out _)))
        {
            try
            {
                if (
                    !_unreachable.Contains((address, server.Target.Port)) && await TryAsync(server, address, cancellationToken) is { } moved
                )
                {
                    return moved;
                }
            }
            catch (OperatorException failure)
            {
                // Most suggestions are wrong. The caller reports the failure at the address in the profile.
                NoteIfUnreachable(server.Target with { Host = address }, failure);
            }
        }

        return null;
    }

    private static async Task<FleetServer?> TryAsync(FleetServer server, string address, CancellationToken cancellationToken)
    {
        SshTarget pinned = await SshHostKeys.PinAsync(server.Target, cancellationToken);
        if (pinned.HostKeys is null || (await SshConfig.ReadAsync(pinned, cancellationToken))["hostname"] == address)
        {
            return null;
        }

        // Servers from one image may share a host key.
        FleetServer moved = server with
        {
            Target = await SshConfig.MoveAsync(pinned, address, cancellationToken),
            AddressWithoutSsh = null,
        };
        using NodeLogin login = await NodeLogin.OpenAsync(moved, cancellationToken);
        return login.Status.Node == server.Name ? moved : null;
    }

    private void NoteIfUnreachable(SshTarget target, OperatorException failure)
    {
        if (failure.Error == ApiError.Unavailable)
        {
            _unreachable.Add((target.Host, target.Port));
        }
    }

    private async Task<string[]> ResolveAsync(CancellationToken cancellationToken)
    {
        try
        {
            return
            [
                .. (await Dns.GetHostAddressesAsync(domain, AddressFamily.InterNetwork, cancellationToken)).Select(one => one.ToString()),
            ];
        }
        catch (Exception error) when (error is SocketException or ArgumentException)
        {
            report($"Cannot look for new addresses of the servers at {domain}: {error.Message}");
            return [];
        }
    }
}
