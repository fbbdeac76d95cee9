using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>Finds the paths of this fleet on which the servers cannot tell a user's devices apart.</summary>
internal sealed class DeviceLimitGaps(VpnConfigurator configurator, VpnSettings settings, VpnSite site)
{
    /// <summary>The warnings for a limit, followed by what hardware IDs do there; <c>null</c> for none.</summary>
    public IReadOnlyList<Message>? For(uint? limit, FleetData fleet) =>
        limit > 0 && Gaps(fleet).ToArray() is [_, ..] gaps ? [.. gaps, Remedy(limit.Value, fleet)] : null;

    private static Message Remedy(uint limit, FleetData fleet) =>
        limit > HardwareIds.MaxSlots
            ? Message.Of("devices_too_many", $"Hardware IDs count only for limits of up to {HardwareIds.MaxSlots:max} devices.")
        : fleet.HardwareIdMode == HardwareIdMode.Off
            ? Message.Of("devices_ids_off", $"Hardware IDs can limit devices there: run {Advised.CountHardwareIds():count}.")
        : Message.Of("devices_ids_only", $"Only hardware IDs limit devices there, and a copied link has none.");

    private IEnumerable<Message> Gaps(FleetData fleet)
    {
        string[] proxies =
        [
            .. fleet.Nodes.Values.Where(node => fleet.Server(node).Role == ServerRole.Entry).Select(node => node.Name),
            .. site.RunsEdgeProxy ? [site.Node] : (string[])[],
            .. fleet.Names.Proxied.Length > 0 ? [fleet.Names.Proxied] : (string[])[],
        ];
        if (proxies.Length > 0)
        {
            yield return Message.Of(
                "devices_behind_proxy",
                $"All devices that connect through {Message.List(proxies):names} count as one."
            );
        }

        if (fleet.Vpn.Version == 0)
        {
            yield break;
        }

        JsonObject root = OperatorDocument.Parse(fleet.Vpn.Text, "the VPN config").ToJson();
        string[] inbounds =
        [
            .. from inbound in root.UserInbounds
            where inbound.Seats.Any()
            where InboundLimits.Of(inbound, $"{site.Address}", configurator.Engines.NextKind, settings.Run).Devices is not null
            select inbound.Name,
        ];
        if (inbounds.Length > 0)
        {
            yield return Message.Of(
                "devices_miscounted",
                $"Devices are not counted exactly on {Message.List(inbounds):inbounds}. The preview of the VPN config says why."
            );
        }
    }
}
