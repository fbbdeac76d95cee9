using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>Decides whether a server's failed checks are its own fault, by comparing them with the others'. A pure function.</summary>
internal static class CheckJudge
{
    /// <summary>The fault that the reports show now; <c>null</c> for none. Without evidence, the current verdict stands.</summary>
    /// <param name="fleet">The state.</param>
    /// <param name="server">The server to judge.</param>
    /// <param name="current">The servers whose reports are up to date.</param>
    /// <param name="nowUnixMs">The leader's clock.</param>
    /// <param name="hasEvidence">False if the server, or all that it could be compared with, have no conclusive current report.</param>
    public static CheckFault? Judge(
        FleetData fleet,
        FleetNode server,
        IReadOnlyCollection<FleetNode> current,
        long nowUnixMs,
        out bool hasEvidence
    )
    {
        ServerChecks own = fleet.ChecksOf(server.Name);
        hasEvidence = !own.IsInconclusive && current.Contains(server);
        if (!hasEvidence)
        {
            return own.Fault;
        }

        // No other server runs an entry server's check from its network, so there is nothing to compare with.
        if (server.IsEntry || !own.Results.Any(Counts))
        {
            return own.Results.FirstOrDefault(Counts)?.Fault;
        }

        bool isUndecided = false;
        foreach (CheckResult failure in own.BlockingFailures(Counts))
        {
            (List<FleetNode> passing, int failing) = Compare(fleet, server, current, failure);

            // Exit nodes may be compromised, so a minority of them cannot have the others removed. One is enough against a server that
            // reports a failure which no other server has.
            if (passing.Exists(fleet.Membership.Votes) || passing.Count > (failing == 0 ? 0 : failing + 1))
            {
                return failure.Fault;
            }

            isUndecided |= failing == 0;
        }

        hasEvidence = !isUndecided;
        return isUndecided ? own.Fault : null;

        bool Counts(CheckResult result) => result.AffectsUsers(nowUnixMs);
    }

    private static (List<FleetNode> Passing, int Failing) Compare(
        FleetData fleet,
        FleetNode server,
        IEnumerable<FleetNode> current,
        CheckResult failure
    )
    {
        ILookup<bool, FleetNode> others = (
            from other in current
            let checks = fleet.ChecksOf(other.Name)
            where other.Name != server.Name && !checks.IsInconclusive
            let same = checks.Results.FirstOrDefault(failure.IsSameCheck)
            where same is { Stage: not CheckStage.Unchecked }
            select (Server: other, same.IsFailure)
        ).ToLookup(other => other.IsFailure, other => other.Server);
        return ([.. others[false]], others[true].Count());
    }
}
