using NexaLoak.Orchestrator.Api;

namespace NexaLoak.Orchestrator.Up.Stages;

/// <summary>Tells the operator which servers vote, and what the loss of one would mean.</summary>
internal static class FleetRoles
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    /// <summary>Waits for a status that has the members' roles. A standby gets its vote shortly after a third member has joined.</summary>
    public static async Task<NodeStatus> WaitAsync(ServerConnection voter, string[] members, CancellationToken cancellationToken)
    {
        return await Polling.UntilAsync(
            () => voter.StatusAsync(cancellationToken),
            status => status is { Picture.Fresh: true, Servers: { } servers } && !servers.Any(IsPending),
            Timeout,
            cancellationToken
        ) ?? throw new OperatorException($"The node on {voter.Host} does not answer. Run 'nexaloak doctor' there.");

        bool IsPending(ServerStatus server) =>
            members.Contains(server.Id)
            && (server.Role == "exit" || (server.Role == "standby" && members.Length >= VoterStage.FaultTolerant));
    }

    public static bool IsLostStandby(ServerStatus server) => server is { Role: "standby", State: "silent" or "crashed" };

    public static string Describe(IReadOnlyList<ServerStatus> servers)
    {
        string[] voters = [.. servers.Where(server => server.Role is "leader" or "voter").Select(server => server.Id)];
        string standby = servers.FirstOrDefault(server => server.Role == "standby") switch
        {
            null => "",
            var lost when IsLostStandby(lost) =>
                $" The standby {lost.Id} does not answer: start it, or run 'nexaloak servers remove {lost.Id} --delay 0' if it is gone.",
            var copy =>
                $" Standby: {copy.Id}. If the voter is lost, the standby keeps serving, and 'nexaloak node takeover' makes it the voter.",
        };
        string advice =
            voters.Length >= VoterStage.FaultTolerant ? ""
            : servers.Count < VoterStage.FaultTolerant ? " Automatic failover needs three voters: run the command with more servers."
            : " Automatic failover needs three voters: 'nexaloak status' shows what is missing.";
        return $"Voters: {string.Join(", ", voters)}.{standby}{advice}";
    }
}
