using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Upgrades;

/// <summary>Carries out <c>nexaloak upgrade finish</c> on any voter: activates the new command kinds and ends the rollout.</summary>
internal sealed class UpgradeFinisher(IRaft raft, FleetRequests requests, FleetUpdates updates, TimeProvider time)
{
    private const string Repeat = "run 'nexaloak upgrade finish' again.";

    // A restarted server needs a few seconds to report its version.
    private static readonly TimeSpan SettleTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>Returns once the change is applied on this node.</summary>
    /// <exception cref="OperatorException">There is no upgrade to finish, or the fleet is not ready for it.</exception>
    public async Task<UpgradeFinishResponse> FinishAsync(CancellationToken cancellationToken)
    {
        // A stale state could still show the new version for a server that was rolled back.
        if (CommandKinds.AwaitsFinish(await updates.ReadAsync(cancellationToken)))
        {
            if (await WaitForServersAsync(FindObstacle, cancellationToken) is { } obstacle)
            {
                if (requests.Fleet.Rollout is not { State: RolloutState.Stopped })
                {
                    throw CannotFinish(obstacle);
                }

                await SendAsync(new Command { EndRollout = new EndRollout() }, cancellationToken);
                return new UpgradeFinishResponse(Activated: false, obstacle);
            }

            await SendAsync(new Command { AgreeOnKinds = new AgreeOnKinds { Kinds = { CommandKinds.Known } } }, cancellationToken);
        }
        else if (requests.Fleet.Rollout is null)
        {
            throw new OperatorException("No upgrade is under way.");
        }
        else if (await WaitForServersAsync(FindInstallation, cancellationToken) is { } installation)
        {
            throw CannotFinish(installation);
        }
        else if (requests.Fleet.Rollout is { State: RolloutState.Stopped })
        {
            await SendAsync(new Command { EndRollout = new EndRollout() }, cancellationToken);
            return new UpgradeFinishResponse(Activated: false, Reason: null);
        }

        if (requests.Fleet.Rollout is not null)
        {
            await SendAsync(new Command { EndRollout = new EndRollout() }, cancellationToken);
        }

        return new UpgradeFinishResponse(Activated: true, Reason: null);
    }

    private static OperatorException CannotFinish(string obstacle) => new($"The upgrade cannot be finished: {obstacle}, then {Repeat}");

    // Ending the rollout would skip the remaining servers, and end the trial that rolls a bad package back.
    private static string? FindInstallation(FleetData fleet) => fleet.Rollout is { State: RolloutState.Running } rollout
        ? $"version {rollout.Version} is still being installed. Wait until 'nexaloak status' shows it on all servers"
        : null;

    private async Task<string?> WaitForServersAsync(Func<FleetData, string?> findObstacle, CancellationToken cancellationToken)
    {
        long begun = time.GetTimestamp();
        while (findObstacle(requests.Fleet) is { } obstacle)
        {
            if (time.GetElapsedTime(begun) >= SettleTimeout)
            {
                return obstacle;
            }

            await Task.Delay(PollInterval, time, cancellationToken);
        }

        return null;
    }

    private string? FindObstacle(FleetData fleet)
    {
        if (ServerVersion.TooOldFor(fleet, CommandKinds.Known) is { Count: > 0 } old)
        {
            return $"an older version runs on {Words.List(old)}. Upgrade or remove {(old.Count == 1 ? "it" : "them")}";
        }

        // The package may be the previous one, and a server whose installation fails returns to the previous one.
        if (FindInstallation(fleet) is { } installation)
        {
            return installation;
        }

        // A voter that is down may return with the old program, and would then apply the log differently.
        List<string> silent =
        [
            .. from member in raft.Status.Configuration.Members
               let node = fleet.NodeByRaftId(member.Value)
               where node is not { Profile.Version.Length: > 0 } || !fleet.Server(node).IsConnected
               select node?.Name ?? $"member {member.Value}",
        ];
        return silent.Count == 0 ? null
            : $"the leader has no contact with {Words.List(silent)}. Start or remove {(silent.Count == 1 ? "it" : "them")}";
    }

    private async Task SendAsync(Command command, CancellationToken cancellationToken)
    {
        try
        {
            await requests.SendAsync(command, cancellationToken);
        }
        catch (OperatorException error)
        {
            throw new OperatorException($"{error.Message} If 'nexaloak status' still shows the upgrade, {Repeat}", error)
            {
                Error = error.Error,
            };
        }
    }
}
