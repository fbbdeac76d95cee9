using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Presets;

/// <summary>Tells an operator what a preset means for links and clients: a pure function.</summary>
internal static class PresetNotes
{
    /// <summary>The notes for replacing one template, which is empty in a new fleet, with another.</summary>
    public static IEnumerable<string> Of(JsonObject current, JsonObject next)
    {
        if (next.Inbounds.Select(inbound => inbound.Reality).FirstOrDefault() is not { } reality)
        {
            yield break;
        }

        if (next.Inbounds.FirstOrDefault(inbound => inbound.IsReserve) is { } reserve)
        {
            yield return $"The reserves use TCP and UDP port {reserve.PortText}. If the hosting company has a firewall, open it there.";
        }

        if (current.Inbounds.Any(inbound => inbound.Reality is { } old && old.Text("privateKey") != "${reality}"))
        {
            yield return "The current VPN config has a REALITY key of its own, and the preset uses the fleet's. "
                + "Links stay valid only if you import that key: 'nexaloak vpn key import --file FILE'.";
        }

        if (reality["minClientVer"] is not null)
        {
            yield return "Older clients such as sing-box are admitted, but Xray 26.9.8 and later may still refuse them. "
                + "Xray's authors warn that admitting them makes blocking more likely.";
        }
        else if (RealityOptions.TargetIn(next) != Inbound.OwnSite)
        {
            yield return "Xray 26.7.11 and later refuse sing-box, Clash Meta and Xray before 26.3.27. "
                + "To admit them, add '--older-clients allow'.";
        }
    }
}
