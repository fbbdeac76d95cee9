using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Upgrades;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Upgrades;

/// <summary>Has this server's system install the fleet's package when its turn has come. A voter also keeps the package for the others.</summary>
internal sealed partial class PackageInstaller(
    InstallFolder folder, PackageShelf shelf, IPackageSource source, Standing standing, IRaft raft, FleetState state,
    FleetProposer proposer, TimeProvider time, ILogger<PackageInstaller> logger)
    : Controller(time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly long _startedAt = time.GetTimestamp();
    private string _told = "";

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.NowAndEvery(Interval);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        FleetData fleet = state.View.Fleet;
        if (raft.Status.IsReady && fleet.Rollout is { State: RolloutState.Running } rollout && fleet.NodeByRaftId(raft.Id.Value) is { } self)
        {
            try
            {
                bool isTurn = rollout.Current == self.Name && !rollout.IsSettled(self);
                await FollowAsync(rollout, isTurn && (folder.HasAsked(rollout.Id) || !IsRecovering(fleet, self)), cancellationToken);
            }
            catch (Exception error) when (error is OperatorException or IOException or UnauthorizedAccessException)
            {
                Tell(error.Message);
            }
        }
    }

    private async Task FollowAsync(Rollout rollout, bool isTurn, CancellationToken stopping)
    {
        if ((isTurn || standing.Votes) && !shelf.Has(rollout.Hash))
        {
            await using Stream package = await source.OpenAsync(rollout.Hash, stopping);
            await shelf.TakeInAsync(package, stopping);
        }

        if (!isTurn || folder.IsBusy)
        {
            return;
        }

        if (folder.FailureOf(rollout.Id) is { } failure)
        {
            proposer.TryForward(new Command { ReportInstall = new ReportInstall { Hash = rollout.Hash, Error = FleetRules.ToText(failure) } });
        }
        else if (folder.Installed != rollout.Hash && !folder.HasAsked(rollout.Id) && shelf.Has(rollout.Hash))
        {
            folder.Ask(shelf.PathOf(rollout.Hash), rollout.Hash, rollout.Id);
            LogAsked(rollout.Version);
        }
    }

    // Until the fleet sees the server serve after a rollback, the old outage would excuse a failure of the next package.
    private bool IsRecovering(FleetData fleet, FleetNode self) =>
        folder.HasRolledBack && !StagedChange.CanProve(fleet, self) && Time.GetElapsedTime(_startedAt) < StagedChange.Limit;

    private void Tell(string trouble)
    {
        if (trouble != _told)
        {
            _told = trouble;
            LogTrouble(trouble);
        }
    }

    [LoggerMessage(LogLevel.Information, "Requested the installation of version {Version}.")]
    private partial void LogAsked(string version);

    [LoggerMessage(LogLevel.Warning, "Failed to fetch or stage the upgrade package; retrying: {Reason}")]
    private partial void LogTrouble(string reason);
}
