using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Xray.Server;

/// <summary>What a config says about splice(2), with which Xray counts a download only when it ends.</summary>
internal static class SpliceSettings
{
    // Xray 26.5.3 reads only its process environment. Later versions let the config's "env" override it, under either name.
    public const string Variable = "XRAY_BUF_SPLICE";
    private const string Setting = "xray.buf.splice";

    /// <summary>Whether a VPN config turns splice on, although the node cannot measure an inbound's downloads.</summary>
    public static bool IsForced(Inbound inbound) =>
        inbound.Json.Root["env"] is JsonObject variables
        && (variables.Text(Setting) ?? variables.Text(Variable)) is "auto" or "enable"
        && PortOf(inbound) == 0;

    /// <summary>The port at which the node can measure downloads; 0 if it cannot, and <c>null</c> if nothing is spliced.</summary>
    // Xray does not splice to a Unix socket. With the PROXY protocol, its log does not name the socket's peer.
    public static int? PortOf(Inbound inbound) =>
        inbound.Listener.IsSocket ? null
        : inbound is { AcceptsProxyProtocol: not true, Ports: [var only] } && only.First == only.Last ? only.First
        : 0;
}
