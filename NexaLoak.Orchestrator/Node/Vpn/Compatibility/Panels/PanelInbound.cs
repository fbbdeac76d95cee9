using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Compatibility.Panels;

/// <summary>An inbound on which a panel serves a user, with the settings of the user's link.</summary>
/// <param name="Protocol">The protocol, in lower case.</param>
/// <param name="Flow">The flow; empty for none, and <c>null</c> if it is unknown.</param>
/// <param name="Cipher">The Shadowsocks cipher; empty if it is unknown.</param>
/// <param name="AllowsVision">False if the inbound has no flow for any user, so that it says nothing about this one.</param>
internal sealed record PanelInbound(string Protocol, string? Flow = null, string Cipher = "", bool AllowsVision = true)
{
    /// <summary>The inbound's tag; empty if it is unknown.</summary>
    public string Tag { get; init; } = "";

    /// <summary>Whether the inbound has one password instead of clients.</summary>
    public bool HasOneKey { get; init; }

    /// <summary>Whether the fleet has the protocol.</summary>
    public bool IsSupported => Protocol == "vless" || ProtocolCredentials.Protocols.Contains(Protocol);

    /// <summary>Whether the cipher is one of Shadowsocks 2022, which an inbound sets for all its users.</summary>
    public bool Is2022 => Shadowsocks2022.IsCipher(Cipher);

    /// <summary>Whether an inbound with these <c>streamSettings</c> can carry Vision. Missing settings allow it.</summary>
    public static bool CarriesVision(JsonElement stream) =>
        stream.ValueKind != JsonValueKind.Object || new Inbound(new JsonObject { ["streamSettings"] = stream.ToConfig() }).CanCarryVision;

    /// <summary>Gives a user the access that the panel grants.</summary>
    /// <param name="user">The user.</param>
    /// <param name="inbounds">All inbounds on which the panel serves the user while the user is active.</param>
    /// <param name="whyNone">Why there are none.</param>
    public static void Grant(PanelUser user, IReadOnlyCollection<PanelInbound> inbounds, string whyNone)
    {
        user.Inbounds = inbounds;
        if (inbounds.Count == 0)
        {
            user.KeepOut(whyNone);
        }

        foreach (PanelInbound inbound in inbounds)
        {
            user.Lose(
                !inbound.IsSupported,
                $"{FleetRules.ToText(inbound.Protocol, FleetLimits.NameLength)} links: the protocol is not supported"
            );
            user.Lose(
                inbound.Is2022 && (inbound.HasOneKey || !Shadowsocks2022.HasUsers(inbound.Cipher)),
                "Shadowsocks 2022 links: their inbound has one key for all users"
            );
        }

        IEnumerable<string> flows = inbounds
            .Where(inbound => inbound is { Protocol: "vless", AllowsVision: true })
            .Select(inbound => inbound.Flow)
            .OfType<string>();
        IEnumerable<string> ciphers = inbounds
            .Where(inbound => inbound is { Protocol: "shadowsocks", Is2022: false, Cipher: not "" })
            .Select(inbound => inbound.Cipher);
        user.Record.LinkSettings = new LinkSettings(
            Choose(user, "flow", flows, ToFlow),
            Choose(user, "cipher", ciphers, ShadowsocksCiphers.NameOf)
        ).Text;
    }

    /// <summary>A flow as <see cref="LinkSettings"/> has it; <c>null</c> for an unknown one. Only the app needs -udp443.</summary>
    public static string? ToFlow(string flow) =>
        flow switch
        {
            "" or LinkSettings.NoFlow => LinkSettings.NoFlow,
            LinkSettings.Vision or $"{LinkSettings.Vision}-udp443" => LinkSettings.Vision,
            _ => null,
        };

    // A user has one value for all inbounds. Without one, each inbound's template applies.
    private static string Choose(PanelUser user, string setting, IEnumerable<string> values, Func<string, string?> convert)
    {
        HashSet<string> supported = [];
        foreach (string value in values)
        {
            if (convert(value) is { } known)
            {
                supported.Add(known);
            }
            else
            {
                user.Lose(true, $"links with the {setting} '{FleetRules.ToText(value, FleetLimits.NameLength)}', which is not supported");
            }
        }

        user.Lose(supported.Count > 1, $"a different {setting} for each inbound: set it in the inbounds' client templates");
        return supported.Count == 1 ? supported.Single() : "";
    }
}
