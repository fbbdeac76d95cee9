using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn.Impact;
using NexaLoak.Orchestrator.Features.Vpn.Keys;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>The v1 routes for the fleet's REALITY key.</summary>
internal static class RealityKeyV1
{
    private const string Unused =
        "The VPN config does not use it yet: run 'nexaloak vpn preset reality', or set \"privateKey\": \"${reality}\".";

    public static V1Route[] Routes =>
        [
            new V1Route<EmptyRequest, RealityKeyResponse>(RealityKeyOperations.Get, "GET /vpn/key", (key, _) => Describe(key)),
            new V1Route<RealityKeyRequest, RealityKeyUpdateResponse>(RealityKeyOperations.Import, "POST /vpn/key", Describe)
            {
                BodyField = "privateKey",
            },
            new V1Route<ForceRequest, RealityKeyUpdateResponse>(RealityKeyOperations.Rotate, "POST /vpn/key/rotate", Describe),
        ];

    private static string Describe(RealityKeyResponse key) =>
        Lines(
            $"Public key: {key.PublicKey}",
            key.PendingPublicKey is null ? null : $"Being rolled out: {key.PendingPublicKey}",
            key.InUse ? null : Unused,
            key.Compromised ? "Warning: a compromised server may have had this key. Run 'nexaloak vpn key rotate'." : null
        );

    private static string Describe(RealityKeyUpdateResponse update, RequestContext context) =>
        Lines(
            update switch
            {
                { Changed: false } => "The fleet already has this REALITY key.",
                { RollingOut: true } => "Rolling out the new REALITY key: see 'nexaloak vpn rollout'.",
                { InUse: true } => "All servers switch to the new REALITY key at once.",
                _ => $"The fleet has the new REALITY key. {Unused}",
            },
            update.PublicKey is null ? null : $"Public key: {update.PublicKey}"
        )
        + ImpactText.Describe(update.Impact)
        + VpnV1.WarnOfUnreached(context);

    private static string Lines(params string?[] lines) => string.Join('\n', lines.OfType<string>());
}
