using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Health;

/// <summary>Shares one connection per 10 seconds among the probers of a server with a third-party REALITY target.</summary>
internal sealed class ProbeBudget : IProbeBudget
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly ConditionalWeakTable<VpnDocument, StrongBox<bool>> _hasThirdPartyTarget = [];

    /// <inheritdoc/>
    public TimeSpan IntervalOf(FleetData fleet, string server) =>
        _hasThirdPartyTarget.GetValue(fleet.DocumentOn(server), document => new StrongBox<bool>(HasThirdPartyTarget(document))).Value
            ? Interval * (1 + fleet.Relays.To(server).Count())
            : TimeSpan.Zero;

    private static bool HasThirdPartyTarget(VpnDocument document)
    {
        try
        {
            return document.Version > 0 && HasThirdPartyTarget(OperatorDocument.Parse(document.Text, "the VPN config").ToJson());
        }
        catch (OperatorException)
        {
            // No engine runs this config, and the servers report why.
            return false;
        }
    }

    private static bool HasThirdPartyTarget(JsonObject root) => root.Inbounds.Any(inbound => inbound.HasThirdPartyTarget);
}
