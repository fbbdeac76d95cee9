using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>
/// Commits the leader's automatic deletions. Until an upgrade is finished the log cannot carry these commands: the leader then applies
/// them to a private copy of <see cref="FleetDeletions"/>, so that the same rules hold. Thread-safe.
/// </summary>
internal sealed class DeletionLedger(FleetState state, FleetProposer proposer)
{
    private readonly Lock _gate = new();
    private volatile FleetDeletions _local = FleetDeletions.None;

    /// <summary>The current state, with the private copy while that is in use.</summary>
    public FleetData Fleet
    {
        get
        {
            FleetData fleet = state.View.Fleet;
            return DeletionRules.AreReplicated(fleet) ? fleet : fleet with { Machines = fleet.Machines with { Deletions = _local } };
        }
    }

    /// <summary>Passes on the limit of the cloud config.</summary>
    public Task SetLimitAsync(int perHour, ulong term, CancellationToken lost) =>
        CommitAsync(new Command { SetDeletionLimit = new SetDeletionLimit { PerHour = (uint)perHour } }, [], term, lost);

    /// <summary>Removes a member after a wait; false when the rules forbid that now.</summary>
    public Task<bool> TryRetireAsync(FleetNode member, TimeSpan wait, ulong term, CancellationToken lost)
    {
        RemoveNode remove = MachineOrders.Leave(member.Name, wait, proposer.NowUnixMs);
        var retire = new RetireMember { RaftId = member.RaftId, DueUnixMs = remove.DueUnixMs };
        return CommitAsync(new Command { RetireMember = retire }, [new Command { RemoveNode = remove }], term, lost);
    }

    /// <summary>Marks an unknown server for deletion; false when the rules forbid that now.</summary>
    public Task<bool> TrySweepAsync(UnknownServer server, ulong term, CancellationToken lost) =>
        CommitAsync(new Command { SweepServer = new SweepServer { Key = server.Key } }, [], term, lost);

    /// <summary>Replaces the list of unknown servers.</summary>
    public Task ReportAsync(IReadOnlyList<UnknownServer> servers, ulong term, CancellationToken lost)
    {
        var changed = new HashSet<string>(state.View.Fleet.Machines.Orphans.Keys, StringComparer.Ordinal);
        changed.SymmetricExceptWith(servers.Select(server => server.Handle));
        IEnumerable<Command> orphans =
            from cloud in changed.Select(handle => handle.Split('/')[0]).Distinct()
            let ids = servers.Where(server => server.Cloud == cloud).Select(server => server.Id)
            select new Command { ReportOrphans = new ReportOrphans { Cloud = cloud, MachineIds = { ids } } };
        var report = new ReportUnknownServers { Servers = { servers.Select(server => server.ToRecord()) } };
        return CommitAsync(new Command { ReportUnknownServers = report }, orphans, term, lost);
    }

    // The trial keeps refused and redundant commands out of the log.
    private async Task<bool> CommitAsync(Command command, IEnumerable<Command> duringUpgrade, ulong term, CancellationToken lost)
    {
        (command.Term, command.TimeUnixMs) = (term, proposer.NowUnixMs);
        IEnumerable<Command> proposals;
        lock (_gate)
        {
            FleetData fleet = Fleet;
            Transition trial = FleetCommands.Apply(fleet with { AgreedKinds = CommandKinds.Known }, command, term);
            if (!trial.Reply.Accepted)
            {
                return false;
            }

            (FleetMachines before, FleetMachines after) = (fleet.Machines, trial.Fleet.Machines);
            bool isSame = Equals(before.Deletions.ToRecord(), after.Deletions.ToRecord()) && before.Orphans.Count == after.Orphans.Count;
            proposals = !DeletionRules.AreReplicated(fleet) ? duringUpgrade : isSame ? [] : [command];
            _local = after.Deletions;
        }

        foreach (Command proposal in proposals)
        {
            await proposer.ProposeAsync(proposal, term, lost).ConfigureAwait(false);
        }

        return true;
    }
}
