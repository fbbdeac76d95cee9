using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>Whether a server is fit for users, as those find who look from where users are: a pure function.</summary>
/// <param name="IsFit">The answer; <c>null</c> while there is none.</param>
/// <param name="Text">Who says so, or what is missing.</param>
internal sealed record InsideCheck(bool? IsFit, string Text)
{
    private const uint EnoughRounds = Reach.RoundsForNewServer;
    private const double Most = 0.6;
    private const long SilenceMs = 15 * TimeSpan.MillisecondsPerMinute;

    /// <summary>What is known as of now. Without anybody inside the other servers' word has to do.</summary>
    public static InsideCheck Of(FleetData fleet, FleetNode node, long nowUnixMs)
    {
        if (fleet.Server(node) is { IsNew: true } or { HasCrashed: true })
        {
            return new InsideCheck(null, "its VPN service does not answer the other servers yet");
        }

        List<NetworkDiagnosis> networks = [.. Testing(fleet, nowUnixMs)];

        // A network that blocks all servers has a say only about a server that is meant to help there.
        IEnumerable<string> needing = fleet.Machines.Of(node.Name) is { } machine && MachineMembers.ReplacedBy(fleet, machine) is { } replaced
            ? fleet.Bans.Of(replaced)?.Networks ?? []
            : [];
        if (networks.Exists(network => !network.IsCutOff))
        {
            networks.RemoveAll(network => network.IsCutOff && !needing.Contains(network.Network));
        }

        if (Disclosure.IsPrivate(fleet, node))
        {
            networks.RemoveAll(network => !network.Observers.Any(one => Disclosure.TestsPrivateServers(one.Source)));
        }

        // A blocked name or port is no fault of the address.
        networks.RemoveAll(network => network.Servers.GetValueOrDefault(node.Name)?.Cause is BlockCause.Name or BlockCause.Port);

        // Nor is an observer that is down, or out of quota. Waiting for it would end with the deletion of a healthy server.
        if (nowUnixMs - BanRepairs.AddressSince(fleet, node) >= SilenceMs)
        {
            networks.RemoveAll(network =>
                network.Servers.GetValueOrDefault(node.Name) is null or { Cause: BlockCause.None, Reach.GoodRounds: < EnoughRounds });
        }

        if (networks.Count == 0)
        {
            return new InsideCheck(true, "checked from the other servers only, because no observer is active");
        }

        string[] good = [.. Where(result => result.Cause == BlockCause.None && result.Reach.GoodRounds >= EnoughRounds)];
        string[] bad = [.. Where(result => result.Cause != BlockCause.None && result.Reach.BadRounds >= EnoughRounds)];
        return good.Length >= Most * networks.Count ? new InsideCheck(true, $"reached from {Words.List(good)}")
            : bad.Length > (1 - Most) * networks.Count ? new InsideCheck(false, $"not reached from {Words.List(bad)}")
            : new InsideCheck(null, $"{good.Length} of {networks.Count} networks have reached it twice");

        IEnumerable<string> Where(Func<NetworkDiagnosis.Result, bool> holds) =>
            networks.Where(network => network.Servers.GetValueOrDefault(node.Name) is { } result && holds(result)).Select(one => one.Network);
    }

    /// <summary>A blocked address that rules out a new one in its /24 without a test; <c>null</c> for none.</summary>
    public static string? BlockedNeighborOf(FleetData fleet, string address, long nowUnixMs) =>
        fleet.Machines.Burned.Keys.FirstOrDefault(burned =>
            Diagnosis.ShareSite(burned, address)
            // Blocks end, so observers test the address unless they see the block at this moment.
            && ((fleet.NodeByAddress(burned) is { } node && fleet.Bans.Of(node)?.Cause == BlockCause.Range) || !Testing(fleet, nowUnixMs).Any()));

    private static IEnumerable<NetworkDiagnosis> Testing(FleetData fleet, long nowUnixMs) => Diagnosis.Of(fleet, nowUnixMs)
        .Where(network => network.IsCurrent && network.Observers.Any(observer => observer.Source != Observer.Connections));
}
