using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>Checks every inbound of this server's engine at once. Thread-safe.</summary>
internal sealed class EndToEndCheck(
    CheckSite site, CheckOptions options, VpnSettings settings, VpnSite vpn, RunningConfiguration configuration, CheckClient client,
    EngineSupervisor supervisor, TimeProvider time) : IEndToEndCheck
{
    private readonly InboundCheck _requests = new(site, options);

    // Kept through a failed handshake, so that one broken inbound does not restart the client.
    private readonly ConcurrentDictionary<string, string> _pins = new(StringComparer.Ordinal);

    private bool IsXray => settings.Engine is EngineKind.Xray;

    /// <inheritdoc/>
    public async Task<IReadOnlyList<EndToEndResult>> RunAsync(CancellationToken cancellationToken) =>
    [
        .. from result in (await RunRoundAsync(cancellationToken)).Results
           where result.Stage != CheckStage.Unchecked
           select new EndToEndResult(result.Inbound, result.Target, result.IsFailure ? result.Fault.ToString() : ""),
    ];

    /// <summary>Runs one round.</summary>
    public async Task<CheckRound> RunRoundAsync(CancellationToken cancellationToken)
    {
        Task<CheckRound> work = CheckAllAsync(cancellationToken);
        bool isStarved = await StallMeter.IsStarvedDuringAsync(work, time);
        CheckRound round = await work;
        return isStarved && round.Results.Any(result => result is { IsFailure: true, IsRequest: true })
            ? round with { IsInconclusive = true }
            : round;
    }

    private async Task<CheckRound> CheckAllAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (site.Targets.Count == 0 || configuration.Read() is not { Root: var root })
            {
                return new CheckRound([]);
            }

            (List<CheckedInbound> inbounds, List<CheckResult> skipped) = InboundReader.Read(root, vpn.CheckUser(), site.Domain, IsXray);
            CheckRound round = inbounds.Count == 0 ? new CheckRound([]) : await CheckAsync(inbounds, root["transport"], cancellationToken);
            return round with { Results = [.. round.Results, .. skipped] };
        }
        catch (OperatorException error)
        {
            return new CheckRound([new CheckResult("", "", CheckStage.Unchecked, error.Message)]);
        }
    }

    private async Task<CheckRound> CheckAsync(List<CheckedInbound> inbounds, JsonNode? transport, CancellationToken cancellationToken)
    {
        using var start = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        start.CancelAfter(1.5 * options.StepTimeout);
        Handshake[] handshakes = await Task.WhenAll(inbounds.Select(inbound => ShakeHandsAsync(inbound, cancellationToken)));
        IReadOnlyList<Tunnel> tunnels;
        try
        {
            tunnels = await client.OpenAsync(ClientConfiguration.Outbounds(inbounds, _pins, IsXray), transport, supervisor.Runs, start.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new CheckRound(
                [.. inbounds.SelectMany(inbound => _requests.FailAll(inbound, CheckStage.Handshake, "the check client is still starting"))],
                IsInconclusive: true);
        }

        CheckRound[] rounds = await Task.WhenAll(
            inbounds.Select((inbound, index) => CheckInboundAsync(inbound, handshakes[index], tunnels[index], cancellationToken)));
        return new CheckRound([.. rounds.SelectMany(round => round.Results)], rounds.Any(round => round.IsInconclusive));
    }

    private async Task<Handshake> ShakeHandsAsync(CheckedInbound inbound, CancellationToken cancellationToken)
    {
        Handshake handshake = inbound.RealityTarget is null
            ? await Handshake.RunAsync(inbound, options.StepTimeout, cancellationToken)
            : new Handshake(Failure: null);
        if (handshake.Certificate is { } certificate)
        {
            _pins[inbound.Name] = certificate.Sha256;
        }

        return handshake;
    }

    private async Task<CheckRound> CheckInboundAsync(
        CheckedInbound inbound, Handshake handshake, Tunnel tunnel, CancellationToken cancellationToken)
    {
        if (handshake.Failure is { } failure)
        {
            return new CheckRound(_requests.FailAll(inbound, CheckStage.Handshake, failure));
        }

        CheckResult[] results = await _requests.RunAsync(inbound, tunnel, cancellationToken);
        bool isClientLost = results[0].Stage == CheckStage.Authentication && !await tunnel.IsAliveAsync(time, cancellationToken);
        if (isClientLost)
        {
            await client.DiscardAsync(tunnel, cancellationToken);
        }

        IEnumerable<CheckResult> validation = options.ValidatesCertificates && handshake.Certificate is { } certificate
            ? certificate.Validate(inbound.Name, inbound.ServerName!, time.GetUtcNow())
            : [];
        return new CheckRound([.. validation, .. results], isClientLost);
    }
}
