using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>
/// The parts of a link that other panels set for each user. They override the inbound's client template, because an engine accepts only
/// one flow and one cipher for a credential. Users share the instances.
/// </summary>
/// <param name="Flow">For VLESS: <see cref="Vision"/> or <see cref="NoFlow"/>; empty for the template's.</param>
/// <param name="Cipher">For Shadowsocks; empty for the template's.</param>
internal sealed record LinkSettings(string Flow, string Cipher)
{
    /// <summary>The only flow that engines support.</summary>
    public const string Vision = "xtls-rprx-vision";

    /// <summary>A link without a flow.</summary>
    public const string NoFlow = "none";

    // Every replica must know the same values, so a new one needs a new kind of command.
    private static readonly Dictionary<string, LinkSettings> Known = (
        from flow in (string[])["", NoFlow, Vision]
        from cipher in (string[])["", "aes-128-gcm", "aes-256-gcm", "chacha20-ietf-poly1305", "xchacha20-ietf-poly1305"]
        select new LinkSettings(flow, cipher)
    ).ToDictionary(settings => settings.Text);

    /// <summary>Those of a user who follows the template.</summary>
    public static LinkSettings None { get; } = Known[""];

    /// <summary>The stored form.</summary>
    public string Text { get; } = $"{Flow},{Cipher}".TrimEnd(',');

    /// <summary>Whether all servers apply them.</summary>
    public static bool IsEnabled(FleetData fleet) => CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ImportUsersWithLinkSettings);

    /// <summary>Reads <see cref="Text"/>; <see cref="None"/> for anything else.</summary>
    public static LinkSettings Parse(string text) => Known.GetValueOrDefault(text, None);

    /// <summary>The flow on a VLESS inbound. As in the panels, Vision applies only where the inbound can carry it.</summary>
    public string FlowFor(string template, bool allowsVision) =>
        Flow == NoFlow ? ""
        : Flow == Vision && allowsVision ? Vision
        : template;
}
