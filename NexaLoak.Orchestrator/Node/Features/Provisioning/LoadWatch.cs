using System.Globalization;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>
/// Watches how much the servers have to do, while this node leads. A moment's load is no reason to rent, and a quiet hour is needed before one is given back.
/// </summary>
internal sealed class LoadWatch
{
    private const double BusyOnAverage = 0.7;
    private const double BusyAtWorst = 0.9;
    private const double Idle = 0.4;
    private const long BusyMs = 300_000;
    private const long IdleMs = 3_600_000;
    private const long RestMs = 600_000;
    private const int Kilo = 1_000;

    private long _busySince;
    private long _idleSince;

    /// <summary>Looks at the load as of now.</summary>
    /// <returns>A server that is needed, or one that can be spared; neither when all is well.</returns>
    public (MachineNeed? Need, FleetNode? Spare) Look(FleetData fleet, ScaleRules rules, long nowUnixMs)
    {
        double[] loads =
        [
            .. from node in fleet.Nodes.Values
               where fleet.Server(node).Serves
               let load = fleet.Machines.Loads.GetValueOrDefault(node.Name)
               where load is not null && load.IsFresh(nowUnixMs)
               select (double)load.KilobitsPerSecond / (rules.Megabits * Kilo),
        ];
        int serving = MachinePlanner.Count(fleet);
        bool isBusy = loads.Length > 0 && (loads.Average() > BusyOnAverage || loads.Max() > BusyAtWorst);
        bool isIdle = loads.Length > 1 && loads.Sum() / (loads.Length - 1) < Idle;
        _busySince = !isBusy ? 0 : _busySince == 0 ? nowUnixMs : _busySince;
        _idleSince = !isIdle ? 0 : _idleSince == 0 ? nowUnixMs : _idleSince;
        if (IsChanging(fleet, nowUnixMs))
        {
            return (null, null);
        }

        if (isBusy && nowUnixMs - _busySince >= BusyMs && serving < rules.Most)
        {
            string cause = string.Create(
                CultureInfo.InvariantCulture, $"because the servers are at {loads.Average() * 100:0} % of their capacity");
            return (new MachineNeed(MachineNeed.IdOf("load", _busySince.ToString(CultureInfo.InvariantCulture)), cause), null);
        }

        return isIdle && nowUnixMs - _idleSince >= IdleMs && serving > Math.Max(1, rules.Least)
            ? (null, MachinePlanner.Spare(fleet, nowUnixMs).FirstOrDefault(node => !IsNeededAsSpare(fleet, node)))
            : (null, null);
    }

    // A banned voter is billed until a spare takes its vote, and its successor may be the only server that the operator can admit.
    private static bool IsNeededAsSpare(FleetData fleet, FleetNode node) =>
        fleet.Machines.Of(node.Name) is { Removes: true } successor
        && MachineMembers.ReplacedBy(fleet, successor) is { } replaced
        && !fleet.Server(replaced).Serves
        && !Spares.CanDoWithout(fleet, replaced);

    // What was done lately has to show in the load first. A refused order or a stuck deletion does not change the load.
    private static bool IsChanging(FleetData fleet, long nowUnixMs) => fleet.Machines.Machines.Values.Any(machine => !machine.IsTest
        && ((machine.IsMade && nowUnixMs - machine.StageUnixMs < RestMs)
            || machine.Stage is not (MachineStage.Serving or MachineStage.Deleting or MachineStage.Gone)))
        || fleet.Nodes.Values.Any(node => fleet.Server(node).IsLeaving);
}
