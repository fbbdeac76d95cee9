using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Demo.Events;

/// <summary>One server of a <see cref="ReadyEvent"/>.</summary>
/// <param name="Id">Name of the node.</param>
/// <param name="Pid">Process id of its <c>nexaloak node serve</c>.</param>
/// <param name="Ip">Its address.</param>
/// <param name="Api">Address of its status.</param>
/// <param name="Vpn">What serves its VPN port: <c>v2ray</c> or <c>listener</c>.</param>
/// <param name="VpnPid">Process id of its VPN service: it may be killed or suspended from outside. The node then starts another one, unless it must not.
/// <c>null</c> for a listener, which is none.</param>
/// <param name="VpnCommand">Command line, for a shell, that starts the VPN service by hand; <c>null</c> for a listener.</param>
internal sealed record ReadyNode(
    string Id,
    int Pid,
    string Ip,
    string Api,
    string Vpn,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] int? VpnPid,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? VpnCommand);
