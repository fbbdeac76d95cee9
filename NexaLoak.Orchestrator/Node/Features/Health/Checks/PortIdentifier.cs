using System.Net;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>
/// Recognizes the fleet's servers by the name in their certificate, as a user's app does. All servers run the same config, so this
/// server's own inbound shows which name to expect.
/// </summary>
/// <remarks>It cannot recognize a stranger without TLS or REALITY, or one that uses the same third-party REALITY target.</remarks>
internal sealed class PortIdentifier(CheckSite site, VpnSettings settings, VpnSite vpn, RunningConfiguration configuration)
    : IPortIdentifier
{
    // Long enough for a distant server on a lossy route.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <inheritdoc/>
    public async Task<PortIdentity[]> IdentifyAsync(IReadOnlyList<IPEndPoint> ports, CancellationToken cancellationToken)
    {
        if (ReadOwnInbound() is not { } own)
        {
            return new PortIdentity[ports.Count];
        }

        PortIdentity[] found = await Task.WhenAll(ports.Select(port => AskAsync(own with { EndPoint = port }, cancellationToken)));

        // A self-signed certificate, or that of a REALITY target, need not have the name that clients send.
        bool isRecognizable =
            found.All(identity => identity is PortIdentity.Unknown)
            || found.Contains(PortIdentity.Fleet)
            || await AskAsync(own, cancellationToken) is PortIdentity.Fleet;
        return isRecognizable ? found : new PortIdentity[ports.Count];
    }

    private CheckedInbound? ReadOwnInbound() =>
        configuration.Read() is { Root: var root }
            ? InboundReader
                .Read(root, vpn.CheckUser(), site.MainName() ?? site.Domain, settings.EngineOf(root) is EngineKind.Xray)
                .Inbounds.Find(inbound =>
                    inbound is { ServerName.Length: > 0, IsDatagram: false } && inbound.EndPoint.Port == settings.Port
                )
            : null;

    private static async Task<PortIdentity> AskAsync(CheckedInbound inbound, CancellationToken cancellationToken) =>
        await Handshake.RunAsync(inbound, Timeout, cancellationToken) switch
        {
            { Certificate.MatchesName: true } => PortIdentity.Fleet,
            { Certificate: not null } or { IsRejected: true } => PortIdentity.Stranger,
            { WasAccepted: true } => PortIdentity.Silent,
            _ => PortIdentity.Unknown,
        };
}
