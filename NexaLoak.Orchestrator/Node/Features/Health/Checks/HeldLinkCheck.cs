using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Rollouts;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>Requests the first target through each link. Its client is separate from that of the periodic checks.</summary>
internal sealed class HeldLinkCheck(
    CheckSite site,
    CheckOptions options,
    VpnSite vpn,
    IVpnEngine engine,
    RunningConfiguration configuration,
    ChildLauncher launcher,
    TimeProvider time,
    ILogger<CheckClient> logger
) : IHeldLinkCheck
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(10);

    /// <inheritdoc/>
    public async Task<IReadOnlyList<EndToEndResult>> RunAsync(IReadOnlyList<ClientServer> links, CancellationToken cancellationToken)
    {
        if (site.Targets.Count == 0 || links.Count == 0)
        {
            return [];
        }

        using var start = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        start.CancelAfter(StartTimeout);
        await using var client = new CheckClient(
            vpn with
            {
                RuntimeDirectory = Path.Combine(vpn.RuntimeDirectory, "held"),
            },
            engine,
            launcher,
            time,
            logger
        );
        try
        {
            bool isXray = (await engine.FindAsync(file: "", cancellationToken)).IsXray;
            CheckedInbound[] inbounds =
            [
                .. links.Where(link => !isXray || SuitsXray(link)).Take(InboundReader.MaxInbounds).Select(Describe),
            ];
            Handshake[] handshakes = await Task.WhenAll(
                inbounds.Select(one => Handshake.RunAsync(one, options.StepTimeout, cancellationToken))
            );
            Dictionary<string, string> pins = inbounds
                .Zip(handshakes)
                .ToDictionary(one => one.First.Name, one => PinOf(one.First, one.Second.Certificate));
            IReadOnlyList<Tunnel> tunnels =
                inbounds.Length == 0
                    ? []
                    : await client.OpenAsync(ClientConfiguration.Outbounds(inbounds, pins, isXray), null, 0, start.Token);
            return await Task.WhenAll(inbounds.Zip(tunnels, (inbound, tunnel) => RequestAsync(inbound.Name, tunnel, cancellationToken)));
        }
        catch (Exception error)
            when (error is OperatorException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            // A client that does not start says nothing about the server.
            return [];
        }
    }

    // Over UDP the certificate is only that of the config. A panel that still has the port shows another, which is just as valid.
    private string PinOf(CheckedInbound inbound, PresentedCertificate? certificate) =>
        inbound.IsDatagram && certificate is { IsTrusted: true, MatchesName: true } && time.GetUtcNow() < certificate.NotAfter
            ? ""
            : certificate?.Sha256 ?? "";

    // Xray would refuse the client's whole configuration.
    private static bool SuitsXray(ClientServer link) =>
        link switch
        {
            { Security: "none", Protocol: "vless" or "trojan", Encryption: "none" } => IPAddress.IsLoopback(IPAddress.Parse(link.Host)),
            _ => ClientCore.Xray.CanUse(link),
        };

    private CheckedInbound Describe(ClientServer link) =>
        new(link.Title, new IPEndPoint(IPAddress.Parse(link.Host), link.Port), XrayOutbound.Of(link, link.Title))
        {
            ServerName = link.Security == "tls" ? link.ServerName : null,
            IsDatagram = link.IsDatagram,
            Certificates = link.IsDatagram ? [.. CertificatesAtUdpPort(link.Port)] : [],
        };

    private IEnumerable<JsonObject> CertificatesAtUdpPort(int port) =>
        from inbound in configuration.Read()?.Root.UserInbounds ?? []
        where inbound.HasPort(port, "udp")
        from item in CertificateItems.Of(inbound)
        select item;

    private async Task<EndToEndResult> RequestAsync(string name, Tunnel tunnel, CancellationToken cancellationToken)
    {
        TunnelReply reply = await tunnel.GetAsync(site.Targets[0], address: null, options.RequestTimeout, cancellationToken);
        return new EndToEndResult(name, CheckResults.HeldLink, reply.IsSuccess ? "" : $"the link that users hold for {name} loads no page");
    }
}
