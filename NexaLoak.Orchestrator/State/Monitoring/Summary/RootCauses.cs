using System.Collections.Immutable;
using static NexaLoak.Orchestrator.Fleet.Monitoring.Summary.FindingKind;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Lets each cause absorb its effects, whose own remedies would not help. A pure function.</summary>
internal static class RootCauses
{
    private static readonly FindingKind[] Outage = [Service, Egress, Checks, Validity, Trust, Reach, DnsSuspended];

    /// <summary>The kinds that a kind explains. The effects of an effect belong to the same cause.</summary>
    public static FindingKind[] EffectsOf(FindingKind cause) =>
        cause switch
        {
            Disk => [Node, Contact, Host, EngineFile, Config, Engine, Program, Degraded, .. Outage],
            SecretsKey => [Config, DnsProvider, DnsChallenge, Renewal, Certificate, Degraded, DnsPending],
            FleetTime => [DnsProvider, DnsChallenge, Renewal, Certificate, OwnCertificate, Validity, DnsPending],
            ServerClock or Certificate or OwnCertificate or NewCertificate => [Validity],
            Unconfirmed => [Contact],
            Contact => [Ipv6, Degraded, .. Outage],
            Host or TakenPort => [Config, Engine, Program, Degraded, .. Outage],
            EngineFile => [Config, Engine, Service],
            Config => [Engine, Service],
            Engine => [Engine, Degraded, .. Outage],
            Program or Service => [.. Outage.Except([cause])],
            Egress => [Egress, Checks, DnsUnreachable, Reach, DnsSuspended],
            DnsUnreachable => [DnsUnreachable, DnsChallenge, DnsPending],
            DnsProvider => [DnsProvider, DnsChallenge, DnsPending],
            Cloud => [CloudOrder],
            DnsChallenge or Renewal => [Certificate],
            Validity or Trust or Checks => [cause, Reach, DnsSuspended],
            Reach => [DnsSuspended],
            DnsSuspended => [DnsPending],
            _ => [],
        };

    /// <summary>The causes, the gravest first, and then their effects with <see cref="Verdict.Cause"/> set.</summary>
    public static ImmutableArray<Verdict> Mark(IEnumerable<Verdict> findings)
    {
        List<Verdict> marked = [];
        foreach (Verdict finding in findings.OrderBy(one => one.Kind).ThenByDescending(one => one.Level))
        {
            // A finding about several servers is an effect only if it is explained on each of them.
            Verdict[] causes = [.. marked.Where(cause => Explains(cause, finding))];
            bool isEffect =
                causes.Any(IsShared) || (causes.Length > 0 && !finding.Servers.Except(causes.SelectMany(one => one.Servers)).Any());
            marked.Add(isEffect ? finding with { Cause = causes[0].Cause ?? causes[0] } : finding);
            marked.AddRange(finding.Parts.Select(part => part with { Cause = finding }));
        }

        return [.. marked.OrderBy(one => one.Cause is not null).ThenByDescending(one => one.Level)];
    }

    private static bool IsShared(Verdict cause) => cause.Kind is SecretsKey or FleetTime or (>= DnsUnreachable and <= OwnCertificate);

    // A wait for a provider may be long, so it hides nothing that needs the operator.
    private static bool Explains(Verdict cause, Verdict effect) =>
        EffectsOf(cause.Kind).Contains(effect.Kind)
        && (
            IsShared(cause)
                ? (cause.Cause ?? cause).Level >= effect.Level
                : effect.Servers is [] || effect.Servers.Intersect(cause.Servers).Any()
        );
}
