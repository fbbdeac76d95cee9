using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Containment;

/// <summary>Rations the new addresses for banned servers: pure functions. The cloud config's limits apply as well.</summary>
internal static class AddressBudget
{
    // A leaker in quarantine blocks each of its addresses at once.
    private const long QuarantineRenewalMs = 7 * TimeSpan.MillisecondsPerDay;

    /// <summary>How many more addresses the last 24 hours allow. Each move and each replacement server has used one.</summary>
    public static int Left(FleetData fleet, long nowUnixMs)
    {
        int spent = fleet.Machines.Machines.Values.SelectMany(SpentAt).Count(time => nowUnixMs - time < TimeSpan.MillisecondsPerDay);
        return Math.Max(0, (int)fleet.Containment.AddressesPerDay - spent);
    }

    /// <summary>When a provisioned server has used an address of the budget.</summary>
    public static IEnumerable<long> SpentAt(Machine machine) =>
        machine.Stages.Where(stage => IsNewAddress(machine, stage.Stage)).Select(stage => stage.UnixMs);

    /// <summary>Whether a banned server may get a new address or a successor now; always while the mode is off.</summary>
    public static bool Allows(FleetData fleet, FleetNode node, long nowUnixMs)
    {
        FleetContainment containment = fleet.Containment;
        if (!containment.IsOn)
        {
            return true;
        }

        int left = Left(fleet, nowUnixMs);
        if (!Disclosure.IsPrivate(fleet, node))
        {
            return left > 0 && PublicRenewal.IsDue(fleet, nowUnixMs);
        }

        // A new address ends the ban, so the ban has to be recorded first.
        GivenAddress given = containment.At(node.Address);
        if (given is { EndedUnixMs: 0, Grants.IsEmpty: false })
        {
            return false;
        }

        // The quarantine server need not wait if it was banned before it had that role, or before an operator sent a user there.
        ILookup<bool, Ruling> cameLater = containment
            .Rulings.Values.Where(ruling => ruling.IsQuarantine)
            .ToLookup(ruling => ruling.SinceUnixMs >= given.EndedUnixMs);
        bool isDue = !cameLater[false].Any() || cameLater[true].Any(ruling => ruling.Kind == RulingKind.QuarantinedByOperator);

        // The censor learns its address at once, so it gets only the first half of the budget.
        bool isPlentiful = 2 * left > containment.AddressesPerDay;
        return node.Name == containment.QuarantineServer
            ? isPlentiful && (isDue || nowUnixMs - given.EndedUnixMs >= QuarantineRenewalMs)
            : left > 0;
    }

    /// <summary>Whether the censor can have read an address. Otherwise its ban suggests that the protocol is detected.</summary>
    public static bool ExplainsBan(FleetData fleet, string address) =>
        fleet.Containment.IsOn && (!fleet.Containment.At(address).Grants.IsEmpty || fleet.Published.ContainsKey(address));

    private static bool IsNewAddress(Machine machine, MachineStage stage) =>
        !machine.IsTest
        && (
            stage == MachineStage.Moving
            || (stage == MachineStage.Ordered && machine.Replaces.Length > 0 && (machine.IsMade || machine.Stage == MachineStage.Ordered))
        );
}
