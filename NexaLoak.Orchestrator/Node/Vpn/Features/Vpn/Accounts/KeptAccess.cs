using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Vpn.Accounts;

/// <summary>Decides whether a connection may stay open after its user's label has changed. Thread-safe.</summary>
/// <param name="root">The engine's config.</param>
/// <param name="users">The users that the engine has.</param>
/// <param name="nowUnixMs">When it got them.</param>
internal sealed class KeptAccess(JsonObject root, FleetUsers users, long nowUnixMs)
{
    private readonly ILookup<string, string> _inbounds = UserSeat
        .In(root)
        .ToLookup(seat => seat.Inbound, seat => UserLabel.MarkOf(seat.Group));

    private readonly string[] _quic =
    [
        .. UserSeat.In(root).Where(seat => seat.Protocol == HysteriaInbounds.Protocol).Select(seat => seat.Inbound),
    ];

    private readonly (HashSet<string> Marks, bool Blocks)[] _rules =
    [
        .. UserRules.In(root).Select(rule => (UserRules.MarksOf(rule).ToHashSet(), UserRules.Blocks(rule, root))),
    ];

    /// <param name="label">The label under which it was opened.</param>
    /// <param name="inbound">The tag of its inbound; empty if that is not known.</param>
    public bool Allows(string label, string inbound) =>
        users
            .ServedFor(label, nowUnixMs)
            .Any(served => UserLabel.MarksIn(label, served) is { } before && !Loses(before, UserLabel.MarksOf(served.User), inbound));

    /// <summary>The same for a connection that may be on any Hysteria2 inbound.</summary>
    public bool AllowsQuic(string label) => _quic.All(inbound => Allows(label, inbound));

    private static bool Admits(IEnumerable<string> groups, string[] marks) =>
        groups.Any(group =>
            group is [FleetUser.Outside, .. var other] ? !marks.Contains(other) : group.Length == 0 || marks.Contains(group)
        );

    // A multiplexed connection makes new requests under its old label, so it would evade a new block, or keep a route that was taken away.
    private bool Loses(string[] before, string[] after, string inbound) =>
        _inbounds.Any(groups => (groups.Key == inbound || !_inbounds.Contains(inbound)) && Admits(groups, before) && !Admits(groups, after))
        || _rules.Any(rule => rule.Marks.Overlaps(before) != rule.Blocks && rule.Marks.Overlaps(after) == rule.Blocks);
}
