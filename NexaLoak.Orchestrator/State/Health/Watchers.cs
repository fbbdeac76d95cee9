using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Health;

/// <summary>
/// Who watches whose VPN service: everybody in a fleet of up to eight servers, else seven for each server, two of which vote. Reports of 250 servers about 250
/// would be 62,500. Whoever can't be reached but through others is watched by those who try the ways there. An entry server watches only itself,
/// because it sees the others through the censor.
/// </summary>
internal static class Watchers
{
    private const int Most = 7;
    private const int Voting = 2;

    // Asked for each server whenever anything changes, and changes with the servers only.
    private static readonly ConditionalWeakTable<ImmutableSortedDictionary<string, FleetNode>, Duties> Known = [];

    /// <summary>Names of the servers that watch one.</summary>
    public static IReadOnlyList<string> Of(FleetData fleet, string target) => fleet.Nodes.GetValueOrDefault(target) is { IsBehindNat: true } ? [] : IsSmall(fleet)
        ? [.. fleet.Nodes.Values.Where(node => node.Name != target && !node.IsEntry).Select(node => node.Name)]
        : DutiesIn(fleet).Watchers.GetValueOrDefault(target, []);

    /// <summary>The servers that one has to watch, itself included.</summary>
    public static IEnumerable<FleetNode> TargetsOf(FleetData fleet, string observer) =>
        fleet.Nodes.GetValueOrDefault(observer) is { IsEntry: true } entry ? [entry]
        : IsSmall(fleet) ? fleet.Nodes.Values.Where(node => node is { IsBehindNat: false, ServicePort: > 0 } || node.Name == observer)
        : DutiesIn(fleet).Targets[observer].Append(observer).Select(fleet.Nodes.GetValueOrDefault).OfType<FleetNode>();

    private static bool IsSmall(FleetData fleet) => fleet.Membership.Voters.IsEmpty || fleet.Nodes.Count <= Most + 1;

    private static Duties DutiesIn(FleetData fleet)
    {
        if (!Known.TryGetValue(fleet.Nodes, out Duties? duties) || duties.Voters != fleet.Membership.Voters)
        {
            duties = Duties.In(fleet);
            Known.AddOrUpdate(fleet.Nodes, duties);
        }

        return duties;
    }

    // Those that come after it by name: so a server that joins or leaves changes the duties of its neighbours only.
    private static string[] Choose(FleetData fleet, IReadOnlyList<FleetNode> live, IReadOnlyList<FleetNode> voters, string target)
    {
        int first = voters.Count == 0 ? 0 : StableHash(target) % voters.Count;
        FleetNode[] turned = [.. voters.Skip(first).Concat(voters.Take(first)).Where(node => node.Name != target)];
        IEnumerable<FleetNode> after = live.Where(node => string.CompareOrdinal(node.Name, target) > 0);
        IEnumerable<FleetNode> before = live.Where(node => string.CompareOrdinal(node.Name, target) < 0);
        IEnumerable<FleetNode> others = after.Concat(before).Where(node => !fleet.Membership.Votes(node));
        return [.. turned.Take(Voting).Concat(others).Concat(turned.Skip(Voting)).Take(Most).Select(node => node.Name)];
    }

    // The same in every process, which string.GetHashCode is not.
    private static int StableHash(string text) => text.Aggregate(17, (hash, sign) => ((hash * 31) + sign) & 0xFFFFFF);

    private sealed record Duties(ImmutableSortedSet<ulong> Voters, Dictionary<string, string[]> Watchers, ILookup<string, string> Targets)
    {
        public static Duties In(FleetData fleet)
        {
            FleetNode[] live = [.. fleet.Nodes.Values.Where(node => node.Control != ControlState.Unreachable && !node.IsEntry)];
            FleetNode[] voters = [.. live.Where(fleet.Membership.Votes)];
            Dictionary<string, string[]> watchers = fleet.Nodes.Values.Where(node => !node.IsBehindNat).Select(node => node.Name).ToDictionary(name => name, name => Choose(fleet, live, voters, name), StringComparer.Ordinal);
            return new Duties(
                fleet.Membership.Voters,
                watchers,
                watchers.SelectMany(entry => entry.Value.Select(watcher => (Watcher: watcher, Target: entry.Key))).ToLookup(duty => duty.Watcher, duty => duty.Target, StringComparer.Ordinal));
        }
    }
}
