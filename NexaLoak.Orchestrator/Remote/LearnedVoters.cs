using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Orchestrator.Remote;

/// <summary>
/// Keeps the fleet's other voters in a profile, so that commands outlive the servers that the operator has named. A server's word never
/// changes or removes those, and vouches for no host key: SSH verifies a learned server as it does any other.
/// </summary>
internal static class LearnedVoters
{
    // More than any fleet has, and few enough to try in turn.
    private const int MaxVoters = 9;

    /// <summary>The named servers, followed by the other voters and the standby.</summary>
    /// <param name="servers">The profile's servers.</param>
    /// <param name="source">The one whose status it is.</param>
    /// <param name="status">The status of a voter with a leader.</param>
    /// <param name="cancellationToken">Stops reading the SSH config.</param>
    /// <exception cref="OperatorException">The SSH client rejects its config.</exception>
    public static async Task<IReadOnlyList<FleetServer>> UpdateAsync(
        IReadOnlyList<FleetServer> servers,
        FleetServer source,
        NodeStatus status,
        CancellationToken cancellationToken
    )
    {
        if (source.Target.IsLocal || status.Servers is null)
        {
            return servers;
        }

        List<FleetServer> updated = [.. servers.Where(server => server.LearnedFrom is null)];
        IEnumerable<ServerStatus> voters = status
            .Servers.Where(server => server is { Role: "leader" or "voter" or "standby", Leaving: false })
            .Where(server => FleetRules.IsName(server.Id) && FleetRules.IsAddress(server.Address))
            .Where(server => server.Id != status.Node || server.Id == source.Name)
            .ExceptBy(updated.Select(server => server.Name).ToArray(), server => server.Id)
            .Take(MaxVoters);
        foreach (ServerStatus voter in voters)
        {
            FleetServer? known = servers.FirstOrDefault(server => server.Name == voter.Id);
            updated.Add(known is not null && known.Target.Host == voter.Address ? known : await LearnAsync(voter));
        }

        return updated;

        // The port of a tunnel or a forwarding means nothing at another server.
        async Task<FleetServer> LearnAsync(ServerStatus voter)
        {
            bool isDirect = status.Servers.Any(server => server.Id == status.Node && server.Address == source.Target.Host);
            SshTarget login = source.Target with { HostKeys = null, Port = isDirect ? source.Target.Port : null };
            return new FleetServer(voter.Id, await SshConfig.MoveAsync(login, voter.Address, cancellationToken), source.DataDirectory)
            {
                LearnedFrom = source.LearnedFrom ?? source.Name,
            };
        }
    }
}
