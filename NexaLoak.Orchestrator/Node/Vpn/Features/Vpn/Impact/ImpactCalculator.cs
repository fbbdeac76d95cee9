using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Features.Vpn.Impact;

/// <summary>Compares what users hold before a change with what works after it.</summary>
internal sealed class ImpactCalculator(AccessSetup before, AccessOffer held, AccessSetup after, AccessOffer offered, long nowUnixMs)
{
    private const int MaxReasons = 10;

    // Some apps update less often than they are asked to, and a rollout takes time too.
    private const long UpdateWindowMs = 24 * TimeSpan.MillisecondsPerHour;

    private readonly List<string> _reasons = [];
    private readonly OldLinkCheck _oldBefore = new(before);
    private readonly OldLinkCheck _oldAfter = new(after);

    private enum Outcome
    {
        Unaffected,
        LosesSomeLinks,
        LosesSubscription,
        MustUpdate,
        LosesAccess,
    }

    /// <summary>A pure function. Users who are inactive before or after the change are not counted.</summary>
    /// <returns><c>null</c> if nobody is affected, or if this node cannot read a template.</returns>
    public static AccessImpact? Compare(AccessSetup before, AccessSetup after, long nowUnixMs) =>
        AccessOffer.Of(before) is { } held && AccessOffer.Of(after) is { } offered
            ? new ImpactCalculator(before, held, after, offered, nowUnixMs).Count()
            : null;

    /// <summary>The <see cref="AccessSetup.NeededReserves"/> whose links stop working. Their users could not even update.</summary>
    /// <param name="before">The stable revision.</param>
    /// <param name="after">The revision after a change.</param>
    /// <param name="pending">The one that the change builds on, whose losses the operator has accepted; <c>null</c> for none.</param>
    public static string[] LostReserves(AccessSetup before, AccessSetup after, AccessSetup? pending = null) =>
        before.NeededReserves.Count > 0 && AccessOffer.Of(before) is { } held && AccessOffer.Of(after) is { } offered
            ?
            [
                .. held
                    .Paths.Select(links => links[0])
                    .Where(link => link.Server is not null && before.NeededReserves.Contains(link.Inbound))
                    .Where(link => offered.Paths.All(links => links[0].WhyRejected(link.Server!, after.Names) is not null))
                    .Select(link => link.Inbound)
                    .Except(pending is null ? [] : LostReserves(before, pending)),
            ]
            : [];

    private AccessImpact? Count()
    {
        int[] counts = new int[(int)Outcome.LosesAccess + 1];
        int atRisk = 0;
        foreach ((FleetUser old, FleetUser next, int users) in Cohorts())
        {
            if (held.For(old) is { Length: > 0 } links)
            {
                (Outcome outcome, bool isUncertain) = WithPanelLinks(Evaluate(links, old, next), old, next);
                counts[(int)outcome] += users;
                atRisk += isUncertain || (outcome is not Outcome.LosesAccess && Explain(Risks(links, old, next)) > 0) ? users : 0;
            }
        }

        (int all, int lost) = (counts.Sum(), counts[(int)Outcome.LosesAccess]);
        return all == counts[(int)Outcome.Unaffected] && atRisk == 0
            ? null
            : new AccessImpact(
                all,
                lost,
                counts[(int)Outcome.MustUpdate],
                counts[(int)Outcome.LosesSubscription],
                counts[(int)Outcome.LosesSomeLinks],
                atRisk,
                LocksOutEveryone: lost == all,
                _reasons
            );
    }

    // Users with the same groups and unchanged credentials fare alike, so one stands for all. Any other user is a cohort of one.
    private List<(FleetUser Old, FleetUser Next, int Users)> Cohorts()
    {
        Dictionary<(string, string, string, bool, ulong, (string, bool, bool)), (FleetUser Old, FleetUser Next, int Users)> cohorts = [];
        foreach (FleetUser old in before.Users.Users.Values.Where(user => user.IsServed(nowUnixMs)))
        {
            FleetUser? next = ReferenceEquals(before.Users, after.Users) ? old : after.Users.ByNumber.GetValueOrDefault(old.Number);
            if (next is not null && next.IsServed(nowUnixMs))
            {
                ulong changed = CredentialsOf(old) == CredentialsOf(next) && old.LinkSettings == next.LinkSettings ? 0 : old.Number;
                (string, bool, bool) imported = before.Imported.KeyOf(old) is [_, ..] panelLinks
                    ? (panelLinks, before.Imported.HasFetched(old), before.Imported.HasArrived(old))
                    : default;
                var key = (old.Groups, next.Groups, old.LinkSettings.Text, HoldsFormerName(old), changed, imported);
                cohorts[key] = (old, next, cohorts.GetValueOrDefault(key).Users + 1);
            }
        }

        return [.. cohorts.Values];

        static (string, string, ProtocolCredentials) CredentialsOf(FleetUser user) => (user.Id, user.Token, user.Credentials);
    }

    private Outcome Evaluate(OfferedLink[] links, FleetUser old, FleetUser next)
    {
        if (offered.For(next).Length == 0)
        {
            Explain([offered.WhyNoLink(next)]);
            return Outcome.LosesAccess;
        }

        if (HoldsFormerName(old) && before.FormerName is var (former, _, until) && !after.Names.Contains(former))
        {
            Explain([$"Users who were added before {Words.Moment(until)} were given {former}. First send them their new URLs."]);
            return Outcome.LosesAccess;
        }

        bool hasGrace = next.LastId == old.Id && nowUnixMs < next.LastIdUntilUnixMs;
        next = hasGrace ? next with { LinkSettings = next.LastLinkSettings } : next;
        int broken = Explain(links.Select(WhyBroken));
        bool hasUrl = held.SubscriptionPorts.Count > 0;
        bool losesUrl = hasUrl && Explain([WhyUrlIsLost()]) > 0;
        return broken == links.Length ? (hasUrl && !losesUrl ? Outcome.MustUpdate : Outcome.LosesAccess)
            : losesUrl ? Outcome.LosesSubscription
            : broken > 0 ? Outcome.LosesSomeLinks
            : Outcome.Unaffected;

        // Only subscriptions have links with a server's address. All others have the primary name.
        string? WhyBroken(OfferedLink link) =>
            !hasGrace && old.CredentialFor(link.Server!.CredentialKind) != next.CredentialFor(link.Server.CredentialKind)
                ? "The credentials change."
            : held.SubscriptionPorts.Count == 0 && !link.Server!.HasFixedHost && WhyNameIsLost() is { } retired ? retired
            : offered.WhyRejected(link, next, after.Names) is { } why ? $"The links of {held.NameOf(link, offered)} stop working: {why}."
            : null;

        string? WhyUrlIsLost() =>
            !hasGrace && old.SubscriptionToken != next.SubscriptionToken ? "The subscription URL changes."
            : offered.SubscriptionPorts.Count == 0 ? "The VPN config no longer serves subscriptions."
            : !offered.SubscriptionPorts.Contains(held.SubscriptionPorts[0])
                ? $"Subscriptions move from port {held.SubscriptionPorts[0]} to {offered.SubscriptionPorts[0]}, so users need new URLs."
            : WhyNameIsLost();
    }

    // An imported user holds the panel's links, and may or may not have the fleet's too.
    private (Outcome Outcome, bool IsUncertain) WithPanelLinks(Outcome own, FleetUser old, FleetUser next)
    {
        ImportedLinks imported = before.Imported;
        if (imported.KeyOf(old).Length == 0 || old.Id != next.Id || offered.For(next).Length == 0 || !after.Names.Contains(before.Names[0]))
        {
            return (own, false);
        }

        string[] links = [.. imported.Of(old).Select(link => link.Text)];
        string[] working = Array.FindAll(links, link => _oldBefore.WhyRejected(link, old) is null);
        bool losesSome = Explain(working.Select(link => _oldAfter.WhyRejected(link, next))) > 0;
        bool keepsOne = links.Any(link => _oldAfter.WhyRejected(link, next) is null);
        if (working.Length == 0 && !imported.HasArrived(old))
        {
            return (Outcome.Unaffected, own is not Outcome.Unaffected && !keepsOne);
        }

        return own switch
        {
            Outcome.MustUpdate or Outcome.LosesAccess => (own, false),
            _ when losesSome && !keepsOne && !imported.HasFetched(old) => (Outcome.LosesAccess, false),
            Outcome.Unaffected when losesSome => (Outcome.LosesSomeLinks, false),
            _ => (own, false),
        };
    }

    private bool HoldsFormerName(FleetUser user) =>
        before.FormerName.SinceUnixMs <= user.AddedUnixMs && user.AddedUnixMs < before.FormerName.UntilUnixMs;

    private string? WhyNameIsLost() => after.Names.Contains(before.Names[0]) ? null : $"The name {before.Names[0]} is no longer served.";

    // The fleet does not know which app a user has, nor which of the URLs and links that it has given out.
    private IEnumerable<string> Risks(OfferedLink[] links, FleetUser old, FleetUser next)
    {
        foreach (ClientRule rule in offered.ClientRules.Except(held.ClientRules))
        {
            yield return $"A routing rule selects all traffic by \"{rule.Condition}\", which health checks cannot test. Try a user's link.";
        }

        foreach (string name in before.Names.Skip(1).Except(after.Names))
        {
            yield return $"Subscription URLs and links with the name {name} stop working.";
        }

        foreach (int port in held.SubscriptionPorts.Skip(1).Except(offered.SubscriptionPorts))
        {
            yield return $"Subscription URLs with port {port} stop working.";
        }

        OfferedLink[] kept = Array.FindAll(links, link => offered.WhyRejected(link, next, after.Names) is null);
        if (kept.Length > 0 && links.Except(kept).Any(lost => kept.All(link => MayBeNewer(link, lost))))
        {
            yield return "Apps that have not updated since the last change of the config, the key or the groups may have no link left.";
        }

        // These names have reasons of their own. Other inbounds accept a path's SNI too, but have never given it out.
        string[] explained = [.. before.Names.Except(after.Names), .. links.Select(link => link.Path.ServerName).OfType<string>()];
        foreach (OfferedLink link in kept)
        {
            IEnumerable<OfferedLink> accepting = offered.For(next).Where(one => one.WhyRejected(link.Server!, after.Names) is null);
            if (before.HasIpv6 && !link.IsIpv4Only && accepting.All(one => one.IsIpv4Only))
            {
                yield return $"The inbound {link.Inbound} stops working over IPv6. To keep it, remove the IPv4 address in \"listen\".";
            }

            foreach (
                string why in link.Alternatives(explained).Select(older => offered.WhyRejected(older, next, after.Names)).OfType<string>()
            )
            {
                yield return $"Links from an earlier config of the inbound {link.Inbound} may stop working: {why}.";
            }
        }

        if (nowUnixMs < old.LastIdUntilUnixMs && next.LastId != old.LastId)
        {
            yield return $"The links from before the last rotation stop working now, instead of {Words.Moment(old.LastIdUntilUnixMs)}.";
        }

        foreach (ClientCore core in ClientCore.All)
        {
            string?[] obstacles = [.. offered.For(next).Select(link => core.WhyNot(link.Server!))];
            if (!obstacles.Contains(null) && links.Any(link => core.CanUse(link.Server!)))
            {
                yield return $"Apps based on {core.Name} can no longer connect: {obstacles[0]}.";
            }
        }
    }

    // The state does not say when a user joined a group.
    private bool MayBeNewer(OfferedLink link, OfferedLink other) =>
        nowUnixMs - before.ChangedUnixMs < UpdateWindowMs || (link.Group.Length > 0 && link.Group != other.Group);

    /// <returns>How many of the reasons are not <c>null</c>.</returns>
    private int Explain(IEnumerable<string?> reasons)
    {
        string[] given = [.. reasons.OfType<string>()];
        _reasons.AddRange([.. given.Except(_reasons).Take(MaxReasons - _reasons.Count)]);
        return given.Length;
    }
}
