using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn.Keys;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Fleet.Vpn.Paths;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Features.Vpn.Impact;

/// <summary>Applies <see cref="ImpactCalculator"/> to the fleet's state. Every operation that affects access calls it first.</summary>
internal sealed class ImpactCheck(
    VpnSettings settings,
    VpnSite site,
    VpnConfigurator configurator,
    TimeProvider time,
    IFleetSecrets? secrets = null,
    IAdminSite? admin = null
)
{
    // Stands in for a key that the fleet has yet to create, or that this node cannot read.
    private static readonly string UnknownKey = RealityKey.Generate().PrivateKey;

    /// <summary>The stable revision, whose links users hold.</summary>
    public AccessSetup Stable(FleetData fleet) => SetupOf(fleet, fleet.Vpn, SecretNames.RealityKey, fleet.Engine.Name);

    /// <summary>The revision after all pending rollouts.</summary>
    public AccessSetup Latest(FleetData fleet) =>
        SetupOf(fleet, fleet.LatestDocument, RevisionSecrets.Latest(fleet, SecretNames.RealityKey), fleet.Engine.Latest);

    /// <summary>The revision that is being rolled out.</summary>
    public AccessSetup Candidate(FleetData fleet) =>
        SetupOf(
            fleet,
            fleet.VpnRollout.Document ?? fleet.Vpn,
            SecretNames.RealityKey,
            fleet.VpnRollout.Engine.NullIfEmpty() ?? fleet.Engine.Name
        );

    /// <summary>The impact of a change; <c>null</c> if nobody is affected.</summary>
    /// <exception cref="OperatorException">
    /// It is not forced, and locks out all users (unless in a dry run), the dashboard, or the users who depend on a reserve.
    /// </exception>
    public AccessImpact? Require(AccessSetup before, AccessSetup after, bool? force, AccessSetup? pending = null)
    {
        if (force is not true && before.HasAdminUrl && before.Template != after.Template)
        {
            RequireAdminPort(before.Template, after.Template);
        }

        if (force is not true && ImpactCalculator.LostReserves(before, after, pending) is [_, ..] lost)
        {
            throw new OperatorException(
                Message.Of(
                    "needed_reserve_lost",
                    $"Nothing was changed, because users depend on a reserve whose links would stop working: "
                        + $"{Message.List(lost):inbounds}. During the block, they could not update their subscriptions. "
                        + $"Keep these links, or add --force."
                )
            );
        }

        AccessImpact? impact = Compare(before, after);
        return impact is { LocksOutEveryone: true } && force is not true && !FleetRequests.IsDryRun
            ? throw new OperatorException(ImpactText.Refusal(impact))
            : impact;
    }

    /// <summary>The same for a change of some users.</summary>
    public AccessImpact? Require(FleetData fleet, IEnumerable<FleetUser> changed, bool? force)
    {
        AccessSetup setup = Latest(fleet);
        return Require(setup, setup with { Users = fleet.Users.Set(changed) }, force);
    }

    /// <summary>The same for a change of the engine.</summary>
    /// <exception cref="OperatorException">The engine cannot run the VPN config.</exception>
    public AccessImpact? Require(FleetData fleet, string engine, bool? force)
    {
        AccessSetup after = Latest(fleet) with { Engine = configurator.EngineNamed(engine) };
        IEnumerable<OfferedLink> links = AccessOffer.Of(after)?.Paths.SelectMany(inbound => inbound) ?? [];
        string? missing =
            after.Engine.IsXray ? null
            : links.Any(link => link.Server?.Security == "reality") ? "REALITY"
            : HysteriaInbounds.Without(after.Template) != after.Template ? "Hysteria2"
            : null;
        return missing is not null
            ? throw new OperatorException($"V2Ray has no {missing}, which the VPN config uses. First run 'nexaloak vpn preset tls'.")
            : Require(Stable(fleet), after, force);
    }

    /// <summary>The impact of forcing all pending and rolled-back changes. That is never refused.</summary>
    public AccessImpact? OfForcedRollout(FleetData fleet)
    {
        string engine = fleet.Engine.Requested.NullIfEmpty() ?? fleet.VpnRollout.Engine.NullIfEmpty() ?? fleet.Engine.Name;
        FleetData resumed = fleet with { VpnRollout = fleet.VpnRollout with { IsActive = true } };
        AccessImpact? impact = Compare(Stable(fleet), Latest(resumed) with { Engine = configurator.EngineNamed(engine) });
        return impact is null ? null : impact with { LocksOutEveryone = false };
    }

    /// <summary>A warning if a pending rollout breaks the links that a user is given now; otherwise <c>null</c>.</summary>
    public string? WarnOfRollout(FleetData fleet, FleetUser user)
    {
        FleetData one = fleet with { Users = FleetUsers.None.Set(user) };
        return (fleet.VpnRollout.IsActive || VpnRevisions.HasQueued(fleet)) && Compare(Stable(one), Latest(one)) is { } impact
            ? $"A change is being rolled out. {string.Join(' ', impact.Reasons)} Get the links again after 'nexaloak vpn rollout --wait'."
            : null;
    }

    // Presets keep the port, but an operator's own config can drop it. With only the dashboard, that could not be undone.
    private void RequireAdminPort(string before, string after)
    {
        if (admin?.PortsIn(before) is [var port, ..] && !admin.PortsIn(after).Contains(port))
        {
            throw new OperatorException(
                Message.Of(
                    "admin_port_lost",
                    $"Nothing was changed, because the dashboard and shop bots would lose their URL: this config has no site on "
                        + $"port {port:port}. Keep the site there, or use SSH and add --force."
                )
            );
        }
    }

    private AccessImpact? Compare(AccessSetup before, AccessSetup after) =>
        ImpactCalculator.Compare(before, after, time.GetUtcNow().ToUnixTimeMilliseconds());

    private AccessSetup SetupOf(FleetData fleet, VpnDocument document, string keyName, string engine) =>
        new(
            document.Text,
            (fleet with { Vpn = document }).NamesInUse(site.Domain),
            secrets?.Read(keyName) ?? configurator.RealityKey.NullIfEmpty() ?? UnknownKey,
            configurator.EngineNamed(engine),
            fleet.Users
        )
        {
            ChangedUnixMs = Math.Max(document.SetUnixMs, fleet.Secrets.Secrets.GetValueOrDefault(keyName)?.SetUnixMs ?? 0),
            NeededReserves = [.. ReserveDemand.In(fleet).Users.Keys],
            Addresses = fleet.Nodes.Values.Select(node => node.Address).Concat(fleet.Ipv6.Values),
            Imported = new ImportedLinks(fleet),
            HasIpv6 = !fleet.Ipv6.IsEmpty,
            HasAdminUrl = fleet.Names.Admin.Length > 0,
            Address = configurator.AddressIn(fleet),
            Port = settings.Port,
            ServesSubscriptions = site.GateSocket.Length > 0,
            Value = configurator.Value,
        };
}
