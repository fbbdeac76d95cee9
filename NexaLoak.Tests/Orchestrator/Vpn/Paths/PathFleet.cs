using NexaLoak.Orchestrator.Features.Vpn.Keys;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Presets;
using NexaLoak.Tests.Orchestrator.Vpn.Rollouts;

namespace NexaLoak.Tests.Orchestrator.Vpn.Paths;

/// <summary>Healthy servers with the default preset.</summary>
internal static class PathFleet
{
    public const string Domain = "vpn.test";

    public static string Preset { get; } = PresetTemplates.Reality([], RealityOptions.From([]) with { HasReserves = true }, 443);

    public static FleetData Of(int servers, string? template = null) =>
        RolloutLog.Create(servers).State.View.Fleet with
        {
            Vpn = new VpnDocument
            {
                Version = 1,
                Text = template ?? Preset,
                Names = [Domain],
            },
        };

    /// <summary>A config of VLESS inbounds for all users, given their other fields with single quotes.</summary>
    public static string Config(params string[] inbounds)
    {
        const string Users = "'protocol': 'vless', 'settings': { 'clients': [{ 'id': '${user}' }], 'decryption': 'none' }";
        return $"{{ 'inbounds': [{string.Join(',', inbounds.Select(fields => $"{{ {Users}, {fields} }}"))}] }}".Replace('\'', '"');
    }

    public static AccessOffer OfferOf(string template) => AccessOffer.Of(SetupOf(Of(1, template)))!;

    public static OfferedLink[] LinksOf(FleetData fleet) => OfferedPaths.Of(SetupOf(fleet));

    public static AccessSetup SetupOf(FleetData fleet) =>
        new(fleet.Vpn.Text, fleet.Vpn.NamesOr(Domain), RealityKey.Generate().PrivateKey, ServerEngine.LatestXray, fleet.Users)
        {
            Address = "192.0.2.1",
            Port = 443,
            ServesSubscriptions = true,
            Value = name => $"${{{name}}}",
        };
}
