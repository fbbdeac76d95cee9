using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Upgrades;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Upgrades;

/// <summary>
/// Applies <see cref="StagedChange"/> to this server's new package, and has it rolled back if it fails. That needs no leader. The trial
/// lasts until all servers have the package, because a version may fail only once this server leads.
/// </summary>
internal sealed partial class PackageTrial(
    InstallFolder folder,
    IRaft raft,
    FleetState state,
    TimeProvider time,
    ILogger<PackageTrial> logger
) : Controller(time, logger)
{
    /// <summary>How long the server must serve without a break. By then the probes and checks have seen the new version.</summary>
    public static readonly TimeSpan Steady = TimeSpan.FromSeconds(20);

    // Port probes find a failure sooner than end-to-end checks do.
    private static readonly TimeSpan SteadyWithoutChecks = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private long? _servingSince;
    private long? _failingSince;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.NowAndEvery(Interval);

    /// <summary>Does one pass.</summary>
    public void Evaluate()
    {
        if (folder.OnTrial is not { } id)
        {
            (_servingSince, _failingSince) = (null, null);
        }
        else if (folder.HasFailed)
        {
            folder.RequestRollback();
        }
        else
        {
            Judge(id);
        }
    }

    /// <inheritdoc/>
    protected override Task ReconcileAsync(CancellationToken cancellationToken)
    {
        Evaluate();
        return Task.CompletedTask;
    }

    private void Judge(string id)
    {
        // Readiness is read first: until then, the state may be from before the upgrade.
        bool isReady = raft.Status.IsReady;
        FleetData fleet = state.View.Fleet;
        var self = fleet.NodeByRaftId(raft.Id.Value);
        if (!isReady || self is null)
        {
            OnFailing(self?.Name ?? "The server", StagedChange.NoContact);
            return;
        }

        if (fleet.Rollout is not { State: not RolloutState.Installed } rollout || (rollout.Hash != folder.Installed && folder.HasPassed))
        {
            folder.EndTrial();
            return;
        }

        // An operator who starts the upgrade again does not excuse an outage that the first attempt has caused.
        long turn = rollout.Id == id ? rollout.TurnUnixMs : Rollout.StartOf(id);
        (TurnResult result, string symptom) = StagedChange.Judge(fleet, self, turn, Time.GetUtcNow().ToUnixTimeMilliseconds());
        bool isChecked = fleet.Server(self).Role == ServerRole.Entry || fleet.ChecksOf(self.Name).Results.Any(check => check.IsRequest);
        TimeSpan steady = isChecked ? Steady : SteadyWithoutChecks;
        if (result is TurnResult.Waiting or TurnResult.Failed)
        {
            OnFailing(self.Name, symptom);
        }
        else if (Time.GetElapsedTime(_servingSince ??= Time.GetTimestamp()) >= steady)
        {
            _failingSince = null;
            if (!folder.HasPassed)
            {
                folder.Pass();
                LogPassed(rollout.Version);
            }
        }
    }

    // The limit runs on this node's clock, so that the time of the installation or of a power cut is not held against the version.
    private void OnFailing(string server, string symptom)
    {
        // After its turn, a server cannot report a failure. It lets the leader stop the upgrade before the rollback removes the evidence.
        bool awaitsLeader = folder.HasPassed && state.View.Fleet.Rollout is { State: RolloutState.Running };
        _servingSince = null;
        if (Time.GetElapsedTime(_failingSince ??= Time.GetTimestamp()) >= (awaitsLeader ? 2 : 1) * StagedChange.Limit)
        {
            folder.Fail(StagedChange.Cause(server, Rollout.Change, symptom));
            LogFailed(symptom);
        }
    }

    [LoggerMessage(LogLevel.Information, "Version {Version} has passed its trial on this server.")]
    private partial void LogPassed(string version);

    [LoggerMessage(LogLevel.Error, "This server returns to the previous version, because {Symptom}.")]
    private partial void LogFailed(string symptom);
}
