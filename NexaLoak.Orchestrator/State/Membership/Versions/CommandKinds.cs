using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Membership.Versions;

/// <summary>The kinds of commands by which nodes of different versions understand each other: the numbers of <see cref="Command"/>'s kinds.</summary>
internal static class CommandKinds
{
    private const Command.KindOneofCase LastOfFirst = Command.KindOneofCase.ReportDomain;

    /// <summary>What this version knows beyond the first six kinds, which every version knows, and beyond the two by which nodes come to an agreement.</summary>
    public static ImmutableSortedSet<uint> Known { get; } =
    [
        .. Enum.GetValues<Command.KindOneofCase>().Where(kind => kind > Command.KindOneofCase.AgreeOnKinds).Select(kind => (uint)kind),
        .. FleetVersion.Markers,
    ];

    /// <summary>The kinds of version a0c6518. A fleet that lacks any of them is new, or comes from version 0893640.</summary>
    public static ImmutableSortedSet<uint> Baseline { get; } = [.. Known.Where(kind => kind <= (uint)Command.KindOneofCase.SetNextHops)];

    /// <summary>Whether the fleet has made its first agreement, the only one that needs no operator.</summary>
    public static bool IsEstablished(FleetData fleet) => Baseline.IsSubsetOf(fleet.AgreedKinds);

    /// <summary>Whether this version knows kinds that only <c>nexaloak upgrade finish</c> activates.</summary>
    public static bool AwaitsFinish(FleetData fleet) => IsEstablished(fleet) && !Known.IsSubsetOf(fleet.AgreedKinds);

    /// <summary>Whether the fleet carries out commands of this kind.</summary>
    public static bool IsAgreed(FleetData fleet, Command.KindOneofCase kind) =>
        kind is Command.KindOneofCase.AnnounceKinds or Command.KindOneofCase.AgreeOnKinds or <= LastOfFirst || fleet.AgreedKinds.Contains((uint)kind);

    /// <summary>Activates kinds. Those that this version does not know are recorded too, so all nodes keep one state.</summary>
    public static Transition Agree(FleetData fleet, AgreeOnKinds agreed) =>
        agreed.Kinds.Count is 0 or > FleetLimits.CommandKinds || agreed.Kinds.Any(kind => kind <= (uint)Command.KindOneofCase.AgreeOnKinds)
            ? Transition.Refused(fleet, "The list of command types is empty or too long, or contains a type that needs no activation.")
            : Transition.Accepted(HardwareIds.AfterAgreement(fleet, fleet with { AgreedKinds = fleet.AgreedKinds.Union(agreed.Kinds) }));
}
