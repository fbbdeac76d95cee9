using NexaLoak.Orchestrator.Api.Pipeline;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Voter;

/// <summary>Lets a server rejoin right after <c>remove --wait 0</c>: the leader needs some seconds to free its name and address.</summary>
internal static class PendingRemoval
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    /// <summary>Waits for a server of that name or address to leave, if it is about to. One that stays gets the join refused.</summary>
    public static Task WaitAsync(
        FleetRequests requests, string name, string address, TimeProvider time, CancellationToken cancellationToken)
    {
        long deadline = (time.GetUtcNow() + Timeout).ToUnixTimeMilliseconds();
        return requests.WaitAsync(
            fleet => !fleet.Nodes.Values.Any(
                node => (node.Name == name || node.Address == address) && fleet.Server(node).LeavesAt < deadline),
            Timeout,
            cancellationToken);
    }
}
