using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Vpn;

/// <summary>Reads out of the fleet's document what the services speak.</summary>
internal sealed class ServedPort(FleetState state, VpnSettings settings) : IServedPort
{
    /// <inheritdoc/>
    public bool IsTls => Own()?.IsTls ?? true;

    /// <inheritdoc/>
    public bool HasPage => Own() is not null;

    /// <inheritdoc/>
    public (int Port, bool IsTls)? OtherPagePort =>
        !HasPage && All()?.Where(one => one is { Port: > 0, IsPublic: true }).MaxBy(one => one.IsTls) is { } other
            ? (other.Port, other.IsTls)
            : null;

    /// <inheritdoc/>
    public int? ReservePagePort =>
        Own() is { } own
            ? All()?.FirstOrDefault(one => one is { Port: > 0, IsPublic: true } && one.Port != own.Port && one.IsTls == own.IsTls)?.Port
            : null;

    /// <inheritdoc/>
    public string? ForeignName => Own()?.ForeignName;

    /// <inheritdoc/>
    public string? PageProblem =>
        All() is { Count: 0 } ? $"No inbound of the VPN config can serve the probe page. {SubscriptionPort.Remedy}" : null;

    private WebPort? Own() => All()?.Where(one => one.Port == settings.Port).MaxBy(one => one.IsTls);

    // Null while there is no document that can be read.
    private IReadOnlyList<WebPort>? All()
    {
        try
        {
            return WebPort.In(OperatorDocument.Parse(state.View.Fleet.Vpn.Text, "the VPN config").ToJson(), settings.Port, address: "");
        }
        catch (OperatorException)
        {
            return null;
        }
    }
}
