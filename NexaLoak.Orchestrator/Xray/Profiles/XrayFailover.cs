using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Xray.Profiles;

/// <summary>Makes Xray use the first member of a group that works. It has no such strategy, so each member gets a balancer.</summary>
internal static class XrayFailover
{
    // Pauses are in seconds, from the end of a round of probes to the next. A probe times out after 5 s, and costs up to 10 kB.
    // Fast failover takes 5 + 3 + 5 s at worst, which leaves 2 s of its 15 s for the next request.
    private const int FastPause = 3;

    // These stay under 100 MB a day: a round has one probe with a standby, and three without.
    private const int StandbyPause = 12;
    private const int PlainPause = 28;
    private const int PlainMembers = 2;

    /// <summary>Adds the members and the balancer <see cref="ProfilePlan.Auto"/>, and returns the observatory.</summary>
    public static JsonObject Add(XrayRouting routing, IReadOnlyList<ClientServer> members, ClientCore core, FailoverMode mode)
    {
        bool isFast = mode == FailoverMode.Fast;
        if (!CanRunStandby(core, members))
        {
            return AddPlain(routing, members, isFast);
        }

        string[] outbounds = [.. InStandbyOrder(members, mode).Select((member, index) => routing.AddServer(member, $"{index + 1:00}"))];
        string[] checks = XrayStandby.Add(routing, outbounds, alwaysProbed: isFast ? members.Count(member => !member.IsReserve) : 0);
        AddChain(routing, checks, outbounds[0]);
        return Observatory(checks, XrayStandby.ProbeUrl, isFast ? FastPause : StandbyPause);
    }

    /// <summary>
    /// Moves a TCP reserve before the names, if they only repeat ordinary paths to its address. While that address answers, the block is
    /// of the path, so each name would fail too, and cost a handshake in every round.
    /// </summary>
    public static IEnumerable<ClientServer> InStandbyOrder(IReadOnlyList<ClientServer> members, FailoverMode mode)
    {
        ILookup<bool, EntryPath> byIsName = members.Where(member => !member.IsReserve).ToLookup(member => member.IsByName, EntryPath.Of);
        return mode == FailoverMode.Fast ? members : members.OrderBy(member => !PrecedesNames(member));

        bool PrecedesNames(ClientServer member) =>
            !member.IsByName && (!member.IsReserve || (!member.IsDatagram && NamesRepeat(member.Host)));

        bool NamesRepeat(string address) => byIsName[true].All(name => byIsName[false].Contains(name with { Host = address }));
    }

    // Most apps do not report their core. Reserves need a standby, and an older core could not use a server that refuses it anyway.
    private static bool CanRunStandby(ClientCore core, IReadOnlyList<ClientServer> members) =>
        core.Version is { } version
            ? version >= XrayStandby.MinVersion
            : members.Any(member => member.IsReserve) || members[0].MinClientVersion >= XrayStandby.MinVersion;

    // A few members are probed all the time, and one more is used untested if they all fail.
    private static JsonObject AddPlain(XrayRouting routing, IReadOnlyList<ClientServer> members, bool isFast)
    {
        ClientServer[] probed = [.. members.Where(member => !member.IsReserve).Take(isFast ? members.Count : PlainMembers)];
        ClientServer? last = members
            .Except(probed)
            .MinBy(member => (!member.IsReserve, !member.IsByName, member.ServerName == probed[0].ServerName));
        string[] outbounds = [.. probed.Select((member, index) => routing.AddServer(member, $"{index + 1:00}"))];

        // Selectors match prefixes, so the first member counts as working while either copy passes its probe.
        routing.AddServer(probed[0], "01-copy");
        AddChain(routing, outbounds, last is null ? outbounds[0] : routing.AddServer(last, "last"));
        return Observatory(outbounds, ProfilePlan.ProbeUrl, isFast ? FastPause : PlainPause);
    }

    // A balancer falls back only to an outbound, so a loopback leads to the next balancer.
    private static void AddChain(XrayRouting routing, string[] observed, string last)
    {
        string step = ProfilePlan.Auto;
        foreach ((int index, string prefix) in observed.SkipLast(1).Index())
        {
            string next = routing.AddLoopback($"step-{index + 2:00}");
            routing.AddBalancer(step, [prefix], next, takesUntested: true);
            routing.AddRule([next]).With("balancerTag", next);
            step = next;
        }

        routing.AddBalancer(step, [observed[^1]], last, takesUntested: true);
    }

    private static JsonObject Observatory(string[] observed, string url, int pause) =>
        new()
        {
            ["subjectSelector"] = observed.ToJson(),
            ["probeUrl"] = url,
            ["probeInterval"] = $"{pause}s",
            ["enableConcurrency"] = true,
        };
}
