using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Secrets.Exposure;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>While this node leads, rents the servers that the fleet needs, and gives back those that it does not.</summary>
internal sealed partial class ProvisioningController(
    IRaft raft, FleetState state, FleetProposer proposer, CloudPlanReader plans, SetUpKeys keys, MachineWorker worker,
    MachineOrders orders, OrphanSweep sweep, TimeProvider time, DeletionLedger ledger,
    NodeDescription self, ILogger<ProvisioningController> logger)
    : LeaderController(raft, time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // Whatever kept the fleet from renting does not pass at once, and the providers count requests.
    private static readonly TimeSpan RestAfterRefusal = TimeSpan.FromSeconds(30);

    private readonly Dictionary<string, (Task<TimeSpan> Working, long RestsUntil)> _running = new(StringComparer.Ordinal);
    private string _told = "";
    private long _ordersRestUntil;
    private long _resumedUnixMs;
    private CloudPlan? _lastPlan;
    private LoadWatch _load = new();
    private Task _sweeping = Task.CompletedTask;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval).WhenAgreed(state, Command.KindOneofCase.OrderMachine);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        Health.Report(plans.Error);
        if (plans.IsKnown && await IsReadyAsync(plans.Current, term, lost).ConfigureAwait(false))
        {
            await PlanAsync(plans.Current, _load, term, lost).ConfigureAwait(false);
            await WorkAsync(plans.Current, term, lost).ConfigureAwait(false);

            // A sweep may wait minutes for a provider, and must not delay replacements.
            if (_sweeping.IsCompleted)
            {
                await _sweeping.ConfigureAwait(false);
                _sweeping = sweep.LookAsync(plans.Current, term, lost);
            }
        }
    }

    /// <inheritdoc/>
    protected override async Task EndRunAsync()
    {
        await Task.WhenAll(_running.Values.Select(one => (Task)one.Working).Append(_sweeping))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _running.Clear();
        (_load, _sweeping) = (new LoadWatch(), Task.CompletedTask);
    }

    // The limits stand in the state, where no leader gets past them.
    private async Task<bool> IsReadyAsync(CloudPlan plan, ulong term, CancellationToken lost)
    {
        FleetMachines machines = state.View.Fleet.Machines;
        if (machines.Limits != plan.Limits)
        {
            await proposer.ProposeAsync(new Command { SetMachineLimits = new SetMachineLimits { Limits = plan.Limits?.ToRecord() } }, term, lost).ConfigureAwait(false);
        }

        if (plan.Limits is null)
        {
            return machines.Machines.Values.Any(machine => machine.IsStanding) || !machines.Orphans.IsEmpty
                || !machines.Deletions.Unknown.IsEmpty;
        }

        await ledger.SetLimitAsync(plan.DeletionsPerHour ?? FleetDeletions.DefaultPerHour, term, lost).ConfigureAwait(false);
        FleetData fleet = state.View.Fleet;
        if (!keys.AreThere || Leaks.IsExposed(fleet, SecretNames.SetUp))
        {
            try
            {
                await keys.CreateAsync(lost).ConfigureAwait(false);
            }
            catch (OperatorException error)
            {
                Health.ReportTransient(error);
                Tell(error.Message);
                return false;
            }
        }

        return keys.AreThere;
    }

    private async Task PlanAsync(CloudPlan plan, LoadWatch load, ulong term, CancellationToken lost)
    {
        foreach (Command step in MachinePlanner.Steps(state.View.Fleet, plan, proposer.NowUnixMs))
        {
            await proposer.ProposeAsync(step, term, lost).ConfigureAwait(false);
        }

        await RetireSupersededAsync(term, lost).ConfigureAwait(false);
        FleetData fleet = state.View.Fleet;
        (MachineNeed? need, FleetNode? spare) = plan.Scale is { } rules ? load.Look(fleet, rules, proposer.NowUnixMs) : (null, null);
        if (spare is not null && await ledger.TryRetireAsync(spare, MachineOrders.UsualWait, term, lost).ConfigureAwait(false))
        {
            LogSpared(spare.Name);
        }
        else if (Time.GetTimestamp() >= _ordersRestUntil || !ReferenceEquals(plan, _lastPlan)
            || _resumedUnixMs != fleet.Machines.ResumedUnixMs)
        {
            (_ordersRestUntil, _resumedUnixMs) = (0, fleet.Machines.ResumedUnixMs);
            await MeetNeedsAsync(fleet, [.. MachinePlanner.Needs(fleet, plan, proposer.NowUnixMs, need)], plan, term, lost)
                .ConfigureAwait(false);
        }
    }

    private async Task RetireSupersededAsync(ulong term, CancellationToken lost)
    {
        FleetData fleet = state.View.Fleet;
        foreach ((FleetNode member, Machine successor) in MachineMembers.Superseded(fleet, self.MostPublished))
        {
            bool hasUsers = fleet.Server(member).Serves || fleet.Published.ContainsKey(member.Address);
            TimeSpan wait = hasUsers ? MachineOrders.UsualWait : TimeSpan.Zero;
            if (successor.IsRequested)
            {
                var remove = new Command { RemoveNode = MachineOrders.Leave(member.Name, wait, proposer.NowUnixMs) };
                await proposer.ProposeAsync(remove, term, lost).ConfigureAwait(false);
            }
            else if (Spares.CanDoWithout(state.View.Fleet, member)
                && await ledger.TryRetireAsync(member, wait, term, lost).ConfigureAwait(false))
            {
                LogSuperseded(member.Name, successor.Name);
            }
        }
    }

    // Places at most one order. A need that cannot be met, such as one in a country without offers, does not hold up the others.
    private async Task MeetNeedsAsync(FleetData fleet, MachineNeed[] needs, CloudPlan plan, ulong term, CancellationToken lost)
    {
        ReportShortage? shortage = null;
        bool hasOrdered = false;
        foreach (MachineNeed need in needs)
        {
            MachineNeed inTerm = need with { Id = MachineNeed.IdInTerm(need.Id, term) };
            if (await TryOrderAsync(fleet, inTerm, plan, term, lost).ConfigureAwait(false) is not { } refusal)
            {
                hasOrdered = true;
                break;
            }

            shortage ??= new ReportShortage { Cause = FleetRules.ToText(need.Cause), Reason = FleetRules.ToText(refusal) };
        }

        if (shortage is not null)
        {
            _ordersRestUntil = hasOrdered ? 0 : Time.GetTimestamp() + (long)(RestAfterRefusal.TotalSeconds * Time.TimestampFrequency);
            Tell(shortage.Reason);
            await ReportAsync(shortage, term, lost).ConfigureAwait(false);
        }
        else if (!hasOrdered && !fleet.Machines.Machines.Values.Any(MayEndInRefusal))
        {
            _told = "";
            await ReportAsync(new ReportShortage(), term, lost).ConfigureAwait(false);
        }
    }

    // A shortage ends when a provider creates a server. If it ended with the order, each refused retry would repeat the alert.
    private bool MayEndInRefusal(Machine machine) =>
        machine.Stage == MachineStage.Ordered || (!machine.IsMade && MachinePlanner.DelaysRetry(machine, proposer.NowUnixMs));

    // Returns why no order was placed; null when one was.
    private async Task<string?> TryOrderAsync(FleetData fleet, MachineNeed need, CloudPlan plan, ulong term, CancellationToken lost)
    {
        OrderMachine order;
        try
        {
            order = await orders.PrepareAsync(state.View.Fleet, need, plan.Clouds, only: null, lost).ConfigureAwait(false);
        }
        catch (OperatorException error)
        {
            return error.Message;
        }

        // The state would refuse it too, but each time that is an entry in everybody's log.
        if (MachineGates.WhyNotOrder(state.View.Fleet, order, proposer.NowUnixMs) is { } refusal)
        {
            return refusal;
        }

        await proposer.ProposeAsync(MachineOrders.CommandFor(fleet, order), term, lost).ConfigureAwait(false);
        LogOrdered(need.Cause);
        return null;
    }

    private async Task ReportAsync(ReportShortage report, ulong term, CancellationToken lost)
    {
        FleetData fleet = state.View.Fleet;
        Shortage? known = fleet.Machines.Shortage;
        bool isKnown = (known?.Cause ?? "") == report.Cause && (known?.Reason ?? "") == report.Reason;
        if (!isKnown && CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ReportShortage))
        {
            await proposer.ProposeAsync(new Command { ReportShortage = report }, term, lost).ConfigureAwait(false);
        }
    }

    private async Task WorkAsync(CloudPlan plan, ulong term, CancellationToken lost)
    {
        // A new config may fix what made a deletion back off.
        bool isNewPlan = !ReferenceEquals(plan, _lastPlan);
        _lastPlan = plan;
        foreach (Machine machine in state.View.Fleet.Machines.Machines.Values)
        {
            if (_running.TryGetValue(machine.Id, out (Task<TimeSpan> Working, long RestsUntil) last))
            {
                if (!last.Working.IsCompleted)
                {
                    continue;
                }

                if (last.RestsUntil == 0)
                {
                    TimeSpan rest = await last.Working.ConfigureAwait(false);
                    last = (last.Working, Time.GetTimestamp() + (long)(rest.TotalSeconds * Time.TimestampFrequency));
                    _running[machine.Id] = last;
                }
            }

            if (machine.Stage is not (MachineStage.Serving or MachineStage.Gone) && (isNewPlan || Time.GetTimestamp() >= last.RestsUntil))
            {
                _running[machine.Id] = (worker.WorkAsync(machine, plan, term, lost), 0);
            }
        }
    }

    private void Tell(string trouble)
    {
        if (trouble != _told)
        {
            _told = trouble;
            LogTrouble(trouble);
        }
    }

    [LoggerMessage(LogLevel.Information, "Provisioning a server, {Cause}.")]
    private partial void LogOrdered(string cause);

    [LoggerMessage(LogLevel.Information, "Scaling down: deleting {Name} because the load is low.")]
    private partial void LogSpared(string name);

    [LoggerMessage(LogLevel.Information, "{Name} will be deleted: {Successor} has replaced it.")]
    private partial void LogSuperseded(string name, string successor);

    [LoggerMessage(LogLevel.Warning, "Cannot provision a server: {Reason}")]
    private partial void LogTrouble(string reason);
}
