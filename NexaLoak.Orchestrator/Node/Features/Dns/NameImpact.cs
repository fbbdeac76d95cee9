using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn.Impact;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Features.Dns;

/// <summary>Describes changes of the fleet's names to the impact check.</summary>
internal sealed class NameImpact(ImpactCheck check)
{
    /// <summary>The impact of another primary name. Links change only where the config has <c>${domain}</c> in a path or host.</summary>
    /// <exception cref="OperatorException">It locks out every active user.</exception>
    public AccessImpact? RequirePrimary(FleetData fleet, string name, bool? force)
    {
        AccessSetup now = check.Latest(fleet);
        return check.Require(now, now with { Names = [.. now.Names.Prepend(name).Distinct()] }, force);
    }

    /// <summary>A warning if no inbound can use a CDN name; <c>null</c> also if this node cannot read the config.</summary>
    public string? WarnOfUnusedCdn(FleetData fleet) => AccessOffer.Of(check.Latest(fleet))?.CdnWarning;

    /// <summary>The impact of retiring a name; <c>null</c> also if the fleet will refuse that.</summary>
    /// <exception cref="OperatorException">It locks out every active user.</exception>
    public AccessImpact? RequireRetirement(FleetData fleet, string name, bool? force)
    {
        AccessSetup before = check.Stable(fleet);
        string[] rest = [.. before.Names.Append(fleet.Names.Primary).Except([name, ""])];
        if (name == fleet.Names.Primary || rest.Length == 0 || !before.Names.Contains(name))
        {
            return null;
        }

        long until = fleet.Names.Former.GetValueOrDefault(name);

        // If the fleet has returned to an earlier name, the users from before it left that name never needed another.
        long since = fleet.Names.Former.GetValueOrDefault(before.Names[0]) is var left && left < until ? left : 0;
        return check.Require(before with { FormerName = (name, since, until) }, before with { Names = rest }, force);
    }
}
