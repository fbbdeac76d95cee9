using System.Collections.Immutable;
using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Bans;

/// <summary>Commands about agents inside the countries of the users, and the page that they load.</summary>
internal static class ProbeCommands
{
    private const ulong MostSecondsAhead = 3_600;

    /// <summary>The leader chooses where the page is. It stays there: the VPN services know the path from their start on.</summary>
    public static Transition OpenPage(FleetData fleet, OpenPage page) =>
        page.Path.Length is 0 or > FleetLimits.ObserverLength || !page.Path.All(char.IsAsciiLetterOrDigit)
            ? Transition.Refused(fleet, "The path must consist of letters and digits only.")
        : fleet.Bans.Page.Length > 0 ? Transition.Accepted(fleet)
        : Transition.Accepted(fleet with { Bans = fleet.Bans with { Page = page.Path } });

    /// <summary>An operator lets an agent in, or locks it out.</summary>
    public static Transition Admit(FleetData fleet, AdmitProbe admit)
    {
        if (admit.IsOver)
        {
            return fleet.Bans.Probes.ContainsKey(admit.Name)
                ? Transition.Accepted(fleet with { Bans = fleet.Bans with { Probes = fleet.Bans.Probes.Remove(admit.Name), Observers = fleet.Bans.Observers.Remove(ObserverOf(admit.Name)) } })
                : Transition.NotFound(fleet, $"The fleet has no probe {FleetRules.ToText(admit.Name)}. 'nexaloak bans list' lists all.");
        }

        string? refusal = !FleetRules.IsName(admit.Name)
            ? $"A probe's name must be 1 to {FleetLimits.NameLength} lower-case letters, digits and hyphens."
            : admit.Key.Length is 0 or > FleetLimits.KeyBytes || admit.Network.Length is 0 or > FleetLimits.ObserverLength || admit.Country.Length > FleetLimits.ObserverLength
                || !FleetRules.IsText(admit.Network) || !FleetRules.IsText(admit.Country) ? "The probe's key, network or country is malformed."
            : null;
        if (refusal is not null)
        {
            return Transition.Invalid(fleet, refusal);
        }

        if (fleet.Bans.Probes.Count >= FleetLimits.Observers)
        {
            return Transition.Refused(fleet, $"There are {FleetLimits.Observers} probes, which is the limit.");
        }

        return Transition.Accepted(fleet with
        {
            Bans = fleet.Bans with { Probes = fleet.Bans.Probes.SetItem(admit.Name, new Probe(admit.Key, admit.Network, admit.Country)) },
        });
    }

    /// <summary>Whether a registered agent has signed a report.</summary>
    public static bool IsSigned(FleetData fleet, ReportProbe report) =>
        fleet.Bans.Probes.GetValueOrDefault(report.Name) is { } probe && probe.HasSigned(report.Round, report.Signature);

    /// <summary>Whether an agent's round is too far in the future to be accepted.</summary>
    public static bool IsAhead(ulong round, long nowUnixMs) => round > (ulong)(nowUnixMs / 1000) + MostSecondsAhead;

    /// <summary>An agent's round, by whichever server it came.</summary>
    public static Transition Report(FleetData fleet, ReportProbe report, CommandOrigin origin)
    {
        if (!IsSigned(fleet, report))
        {
            return Transition.Refused(fleet, "The probe is not registered, or its signature is invalid.");
        }

        if (!TryRead(report.Round, out ProbeRound round))
        {
            return Transition.Refused(fleet, "The probe's results cannot be parsed.");
        }

        // Rounds only count upwards: one from far ahead would silence the probe until then.
        if (IsAhead(round.Number, origin.TimeUnixMs))
        {
            return Transition.Refused(fleet, "The probe's clock is ahead of the fleet's by more than an hour.");
        }

        Probe probe = fleet.Bans.Probes[report.Name];
        var reach = new ReportReach
        {
            Observer = ObserverOf(report.Name),
            Source = Observer.Probe,
            Network = probe.Network,
            Country = probe.Country,
            Round = round.Number,
            ReachesSome = round.Sights.Any(sight => sight.Reach == ReachClass.Ok),
            Sights = { round.Sights },
            EverySeconds = round.EverySeconds,
            Warnings = round.Warnings,
        };
        if (!BanCommands.StoresCauses(fleet))
        {
            return BanCommands.Report(fleet, reach, origin);
        }

        // A probe tests every server that it has ever heard of, and one that is down is not blocked.
        reach.Sights.Clear();
        reach.Sights.AddRange(round.Sights.Where(sight => fleet.Nodes.GetValueOrDefault(sight.Node) is not { } node
            || fleet.Server(node).Condition is not (NodeCondition.Crashed or NodeCondition.ServiceDown)));
        return BanCommands.Report(fleet, OutsideCheck.Complete(fleet, reach, reach.Sights, round.Control), origin);
    }

    /// <summary>The name of a probe among the observers.</summary>
    public static string ObserverOf(string probe) => $"{Observer.Probe}/{probe}";

    private static bool TryRead(ByteString bytes, out ProbeRound round)
    {
        try
        {
            round = ProbeRound.Parser.ParseFrom(bytes);
            return true;
        }
        catch (InvalidProtocolBufferException)
        {
            round = new ProbeRound();
            return false;
        }
    }
}
