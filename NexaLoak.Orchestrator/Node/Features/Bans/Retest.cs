using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;

namespace NexaLoak.Orchestrator.Features.Bans;

/// <summary>A reason to test a server before the next routine round.</summary>
/// <param name="Address">The server's address.</param>
/// <param name="Reason">Why.</param>
/// <param name="SinceUnixMs">Tells one loss of users from the next; otherwise 0.</param>
internal sealed record Retest(string Address, Retest.Kind Reason, long SinceUnixMs = 0)
{
    internal enum Kind
    {
        /// <summary>Tests have failed, but too few for a ban.</summary>
        Failure,

        /// <summary>A network has no result for the address, or a provisioned server waits for its second one.</summary>
        Untested,

        /// <summary>A network has just lost all foreign hosts. Only the next round's comparisons can show a blocked port.</summary>
        Outage,

        /// <summary>The server has lost many users.</summary>
        LostUsers,

        /// <summary>Its few users are gone, which often happens by chance.</summary>
        Idle,

        /// <summary>A blocked server answers again, but not yet for long enough.</summary>
        Recovery,
    }

    /// <summary>How many rounds it justifies. Tests without a result must not use up the quota.</summary>
    public int MaxRounds =>
        Reason switch
        {
            Kind.Idle or Kind.Outage => 1,
            Kind.LostUsers => 3,
            _ => 6,
        };

    /// <summary>Whether users may be waiting for the result.</summary>
    public bool IsUrgent => Reason is not (Kind.Idle or Kind.Recovery);

    /// <summary>All reasons for one server, given the observers of one source: a pure function.</summary>
    public static IEnumerable<Retest> Of(FleetData fleet, FleetNode node, IReadOnlyList<Observer> observers, long nowUnixMs)
    {
        foreach (Kind reason in observers.Select(observer => ReasonOf(fleet, node, observer)).OfType<Kind>())
        {
            yield return new Retest(node.Address, reason);
        }

        if (
            UserLoss.Of(fleet, node, nowUnixMs) is { } loss
            && !observers.Any(observer => observer.BlindSinceUnixMs > 0 || observer.Of(node) is { IsFailing: true })
        )
        {
            yield return new Retest(node.Address, loss.IsSignificant ? Kind.LostUsers : Kind.Idle, loss.SinceUnixMs);
        }
    }

    private static Kind? ReasonOf(FleetData fleet, FleetNode node, Observer observer) =>
        observer.Servers.GetValueOrDefault(node.Name) switch
        {
            not null when observer.BlindSinceUnixMs == observer.SeenUnixMs => Kind.Outage,
            _ when observer.BlindSinceUnixMs > 0 => null,
            var reach when reach?.Address != node.Address => Kind.Untested,
            { IsCut: false, BadRounds: > 0 } => Kind.Failure,
            { IsCut: true, GoodRounds: > 0 } => Kind.Recovery,
            { GoodRounds: > 0 and < Reach.RoundsForNewServer } when fleet.Machines.IsTested(node.Name) => Kind.Untested,
            _ => null,
        };
}
