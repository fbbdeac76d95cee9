using System.Net;
using System.Net.Sockets;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Features.Vpn.Impact;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Features.Vpn.Rollouts;

/// <summary>
/// Checks this server before and after a change. The end-to-end check follows the config to any port, so <c>vpn.port</c>, which the
/// other servers probe, is checked separately. So are the links and the subscription URL that users hold.
/// </summary>
internal sealed class StepChecks(
    VpnSettings settings,
    VpnSite site,
    VpnConfigurator configurator,
    ImpactCheck impact,
    VpnReporter reporter,
    FleetState state,
    EngineLoad load,
    TimeProvider time,
    IEndToEndCheck? endToEnd = null,
    IHeldLinkCheck? heldLinks = null
) : IStepChecks
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    /// <inheritdoc/>
    public async Task<CheckResults> RunAsync(CancellationToken cancellationToken)
    {
        Task<CheckResults> work = CheckAllAsync(cancellationToken);
        bool isStarved = await StallMeter.IsStarvedDuringAsync(work, time);
        CheckResults results = await work;
        bool hasFailure = results.IsBroken || results.Requests.Any(request => request.Failure.Length > 0);
        return results with { IsInconclusive = hasFailure && (isStarved || await load.MeasureAsync(cancellationToken)) };
    }

    /// <inheritdoc/>
    public async Task<bool> IsListeningAsync(CancellationToken cancellationToken)
    {
        IPAddress address = site.ReachableAs(configurator.AddressIn(state.View.Fleet));
        return await CheckPortAsync(new IPEndPoint(address, settings.Port), cancellationToken) is "";
    }

    private async Task<CheckResults> CheckAllAsync(CancellationToken cancellationToken)
    {
        FleetData fleet = state.View.Fleet;
        IPAddress address = site.ReachableAs(configurator.AddressIn(fleet));
        string port = await CheckPortAsync(new IPEndPoint(address, settings.Port), cancellationToken);
        Task<IReadOnlyList<EndToEndResult>> held = CheckHeldAsync(fleet, address, cancellationToken);
        IReadOnlyList<EndToEndResult> own = endToEnd is null ? [] : await endToEnd.RunAsync(cancellationToken);
        return new CheckResults(port, [.. CheckUsers(fleet), .. await held, .. own]);
    }

    // The check user is in every inbound, whichever groups it accepts. Until the kind is agreed, no template is known to be forced.
    private IEnumerable<EndToEndResult> CheckUsers(FleetData fleet) =>
        reporter.Report.AcceptsUsers is { } accepts
        && fleet.VpnRollout.Document is { IsForced: false }
        && CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ForceVpnConfiguration)
            ? [new EndToEndResult("", "users", accepts ? "" : "no inbound accepts the groups of any active user")]
            : [];

    // Only what the impact check expects to keep working. The check user's credential keeps this out of the users' traffic and devices.
    private async Task<IReadOnlyList<EndToEndResult>> CheckHeldAsync(
        FleetData fleet,
        IPAddress address,
        CancellationToken cancellationToken
    )
    {
        // An exit node knows only the key that it should run now, so both sides get this server's.
        (AccessSetup stable, AccessSetup candidate) = (impact.Stable(fleet), impact.Candidate(fleet));
        string key = configurator.RealityKey.NullIfEmpty() ?? stable.RealityKey;
        if (
            AccessOffer.Of(stable with { RealityKey = key }) is not { } held
            || AccessOffer.Of(candidate with { RealityKey = key }) is not { } next
        )
        {
            return [];
        }

        // The check user has the settings of each inbound's first client.
        ClientServer[] links =
        [
            .. from link in held.Paths.Select(inbound => inbound[0]).DistinctBy(link => link.Inbound)
            where
                link.Server is { HasFixedHost: false }
                && !(link.Server.Protocol == "hysteria" && configurator.IsPrivate(fleet))
                && next.Paths.Any(inbound => inbound[0].WhyRejected(link.Server, candidate.Names) is null)
            select link.Server! with
            {
                Title = link.Inbound,
                Host = address.ToString(),
                Id = site.CheckUser(),
            },
        ];
        EndToEndResult[] subscription =
            held.SubscriptionPorts is [var port, ..]
            && next.SubscriptionPorts.Contains(port)
            && candidate.Names.Contains(stable.Names[0])
            && fleet.Users.Users.Values.FirstOrDefault() is { } user
                ? await SubscriptionCheck.RunAsync(
                    new Uri(new SubscriptionPort(port, null).UrlOf(user, stable.Names[0])),
                    configurator.HidesSite(fleet) ? IPAddress.Loopback : address,
                    RequestTimeout,
                    cancellationToken
                )
                : [];
        return [.. subscription, .. heldLinks is null ? [] : await heldLinks.RunAsync(links, cancellationToken)];
    }

    private async Task<string> CheckPortAsync(IPEndPoint endpoint, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(ConnectTimeout);
        using var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(endpoint, timeout.Token);
            return "";
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return $"port {settings.Port} (vpn.port) accepts no connection";
        }
    }
}
