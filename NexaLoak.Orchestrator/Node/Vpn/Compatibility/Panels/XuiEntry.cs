using System.Text.Json;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Compatibility.Panels;

/// <summary>A client of 3x-ui on one inbound.</summary>
/// <param name="Client">The client.</param>
/// <param name="Inbound">The inbound's summary; undefined if it is unknown.</param>
/// <param name="Uuid">The credential for VLESS and VMess.</param>
/// <param name="Flow">The client's flow on this inbound.</param>
/// <param name="IsAttached">False for a client without any inbound.</param>
internal sealed record XuiEntry(JsonElement Client, JsonElement Inbound, string Uuid, string Flow, bool IsAttached = true)
{
    /// <summary>The inbound's protocol. If it is unknown, all protocols for which the client has a credential.</summary>
    public IEnumerable<string> Protocols =>
        Inbound.Keyword("protocol") is { Length: > 0 } protocol
            ? [protocol]
            : ((string[])["vless", "trojan", "shadowsocks", "hysteria"]).Where(known => Credential(known).Length > 0);

    /// <summary>The client's links.</summary>
    public IEnumerable<PanelInbound> Links =>
        Protocols.Select(protocol => new PanelInbound(
            protocol,
            Inbound.Flag("disableFlow") == true ? "" : Flow,
            Inbound.Keyword("method"),
            Inbound.Flag("allowsVision") != false
        )
        {
            Tag = Inbound.Exact("tag"),
            HasOneKey = Inbound.Flag("hasOneKey") == true,
        });

    /// <summary>The UUID or password for a protocol.</summary>
    public string Credential(string protocol) => protocol is "vless" or "vmess" ? Uuid : Client.Exact(UserSeat.KeyOf(protocol));
}
