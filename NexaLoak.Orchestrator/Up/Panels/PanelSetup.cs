using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>How a panel serves its users, in the same form for each panel. The takeover changes it into a VPN config.</summary>
/// <param name="Config">The engine's config, without the panel's users.</param>
/// <param name="AssetFolder">Where the geo files are.</param>
/// <param name="XrayPrefix">The start of the path of the panel's Xray.</param>
internal sealed record PanelSetup(JsonObject Config, string AssetFolder, string XrayPrefix)
{
    /// <summary>The inbounds to which the panel adds its users, and on which the fleet can serve them.</summary>
    public List<Inbound> UserInbounds { get; } = [];

    /// <summary>The users' names in the fleet, by their names in the panel's engine, where the two differ.</summary>
    public Dictionary<string, string> Names { get; } = [];

    /// <summary>The panel's subscription server; <c>null</c> if it is off.</summary>
    public PanelSubscription? Subscription { get; set; }

    /// <summary>What stops working for customers. The operator must accept it.</summary>
    public List<string> Losses { get; } = [];

    /// <summary>What works differently in the fleet.</summary>
    public List<string> Notes { get; } = [];

    public IEnumerable<Inbound> Inbounds => Config.Inbounds;

    /// <summary>The files of the Unix sockets on which inbounds listen.</summary>
    public IEnumerable<string> Sockets => Inbounds.Select(inbound => inbound.Listener.Text).Where(listen => listen.StartsWith('/'));

    /// <summary>Whether the fleet can serve its users on an inbound.</summary>
    public static bool IsSupported(Inbound inbound) =>
        LinkRules.WhyNoAccount(inbound, PanelLinks.SeatFor(inbound), ServerEngine.LatestXray) is null;
}
