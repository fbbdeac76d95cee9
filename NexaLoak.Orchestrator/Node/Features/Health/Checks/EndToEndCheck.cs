using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>Checks the inbounds of this server's engine, and the paths that lead to them. Thread-safe.</summary>
internal sealed class EndToEndCheck(
    CheckSite site,
    CheckOptions options,
    VpnSettings settings,
    VpnSite vpn,
    RunningConfiguration configuration,
    CheckClient client,
    EngineSupervisor supervisor,
    TimeProvider time
) : IEndToEndCheck
{
    private readonly InboundCheck _requests = new(site, options);

    // Kept through a failed handshake, so that one broken inbound does not restart the client.
    private readonly ConcurrentDictionary<string, string> _pins = new(StringComparer.Ordinal);

    private readonly CheckSampler _sampler = new(options, time);
    private readonly PathRotation _rotation = new();

    /// <inheritdoc/>
    public async Task<IReadOnlyList<EndToEndResult>> RunAsync(CancellationToken cancellationToken)
    {
        CheckRound round = await RunRoundAsync(cancellationToken);
        while (client.IsPaused)
        {
            await Task.Delay(options.StepTimeout, time, cancellationToken);
            round = await RunRoundAsync(cancellationToken);
        }

        return
        [
            .. from result in round.Results
            where result.Stage != CheckStage.Unchecked
            select new EndToEndResult(round.LastingNameOf(result), result.Target, result.IsFailure ? result.Fault.ToString() : "")
            {
                IsAdvisory = result.IsAdvisory,
            },
        ];
    }

    /// <inheritdoc/>
    public Task<IDisposable> PauseAsync(CancellationToken cancellationToken) => client.PauseAsync(cancellationToken);

    /// <summary>Runs one round in full.</summary>
    public Task<CheckRound> RunRoundAsync(CancellationToken cancellationToken) =>
        RunRoundAsync(TimeSpan.Zero, new PathRotation(), cancellationToken);

    /// <summary>Runs one of the periodic rounds, which must not overlap.</summary>
    /// <param name="sampling">Unless zero, REALITY inbounds whose results are stable get one request per this interval in total.</param>
    /// <param name="cancellationToken">Cancels the round.</param>
    public Task<CheckRound> RunRoundAsync(TimeSpan sampling, CancellationToken cancellationToken) =>
        RunRoundAsync(sampling, _rotation, cancellationToken);

    private async Task<CheckRound> RunRoundAsync(TimeSpan sampling, PathRotation rotation, CancellationToken cancellationToken)
    {
        Task<CheckRound> work = CheckAllAsync(sampling, rotation, cancellationToken);
        bool isStarved = await StallMeter.IsStarvedDuringAsync(work, time);
        CheckRound round = await work;
        return isStarved && round.Results.Any(result => result is { IsFailure: true, IsRequest: true })
            ? round with
            {
                IsInconclusive = true,
            }
            : round;
    }

    private async Task<CheckRound> CheckAllAsync(TimeSpan sampling, PathRotation rotation, CancellationToken cancellationToken)
    {
        try
        {
            if (site.Targets.Count == 0 || configuration.Read() is not { Root: var root })
            {
                return new CheckRound([]);
            }

            bool isXray = settings.EngineOf(root) is EngineKind.Xray;
            string domain = site.MainName() ?? site.Domain;
            (List<CheckedInbound> inbounds, List<CheckResult> skipped) = InboundReader.Read(root, vpn.CheckUser(), domain, isXray);
            AddPaths(inbounds, skipped, isXray);
            CheckRound round =
                inbounds.Count == 0
                    ? new CheckRound([])
                    : await CheckAsync(inbounds, root["transport"], isXray, sampling, rotation, cancellationToken);
            return round with { Results = [.. round.Results, .. skipped], Checks = inbounds };
        }
        catch (OperatorException error)
        {
            return new CheckRound([new CheckResult("", "", CheckStage.Unchecked, error.Message)]);
        }
    }

    private void AddPaths(List<CheckedInbound> inbounds, List<CheckResult> skipped, bool isXray)
    {
        try
        {
            PathReader.Add(inbounds, skipped, site.Paths(), vpn.CheckUser(), isXray);
        }
        catch (OperatorException error)
        {
            // The engine still runs its last config.
            skipped.Add(new CheckResult("", "", CheckStage.Unchecked, $"the client paths: {error.Message}"));
        }
    }

    private async Task<CheckRound> CheckAsync(
        List<CheckedInbound> inbounds,
        JsonNode? transport,
        bool isXray,
        TimeSpan sampling,
        PathRotation rotation,
        CancellationToken cancellationToken
    )
    {
        using var start = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        start.CancelAfter(1.5 * options.StepTimeout);
        CheckRound?[] standing = rotation.Next(inbounds);
        Handshake[] handshakes = await Task.WhenAll(
            inbounds.Select(
                (inbound, index) =>
                    standing[index] is null ? ShakeHandsAsync(inbound, cancellationToken) : Task.FromResult(new Handshake(Failure: null))
            )
        );
        IReadOnlyList<Tunnel> tunnels;
        try
        {
            tunnels = await client.OpenAsync(
                ClientConfiguration.Outbounds(inbounds, _pins, isXray),
                transport,
                supervisor.Runs,
                start.Token
            );
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new CheckRound(
                [.. inbounds.SelectMany(inbound => _requests.FailAll(inbound, CheckStage.Handshake, "the check client is still starting"))],
                IsInconclusive: true
            );
        }

        bool isConfirmed = await _sampler.ConfirmAsync(tunnels, sampling, RepeatAsync);
        CheckRound[] rounds = await Task.WhenAll(
            inbounds.Select(
                (inbound, index) =>
                    isConfirmed && inbound.RealityTarget is not null
                        ? Task.FromResult(new CheckRound([.. _sampler.Results.Where(result => result.Inbound == inbound.Name)]))
                    : standing[index] is { } known && (sampling == TimeSpan.Zero || inbound.RealityTarget is null) ? Task.FromResult(known)
                    : CheckInboundAsync(inbound, handshakes[index], tunnels[index], cancellationToken)
            )
        );
        rotation.Remember(inbounds, rounds);
        if (!isConfirmed && sampling > TimeSpan.Zero)
        {
            IEnumerable<CheckRound> reality = rounds.Where((_, index) => inbounds[index].RealityTarget is not null);
            _sampler.Remember(tunnels, sampling, [.. reality.SelectMany(round => round.Results)]);
        }

        return new CheckRound([.. rounds.SelectMany(round => round.Results)], rounds.Any(round => round.IsInconclusive));

        async Task<bool> RepeatAsync(CheckResult result)
        {
            Tunnel tunnel = tunnels[inbounds.FindIndex(inbound => inbound.Name == result.Inbound)];
            return (await tunnel.GetAsync(new Uri(result.Target), address: null, options.StepTimeout, cancellationToken)).IsSuccess;
        }
    }

    private async Task<Handshake> ShakeHandsAsync(CheckedInbound inbound, CancellationToken cancellationToken)
    {
        Handshake handshake = inbound.RealityTarget is null
            ? await Handshake.RunAsync(inbound, options.StepTimeout, cancellationToken)
            : new Handshake(Failure: null);
        if (handshake.Certificate is { } certificate)
        {
            // Over UDP the certificate comes from a file. The engine presents the previous one until it reloads that, within an hour.
            string[] known = inbound.IsDatagram ? _pins.GetValueOrDefault(inbound.Name)?.Split(',') ?? [] : [];
            _pins[inbound.Name] = string.Join(',', known.Prepend(certificate.Sha256).Distinct().Take(2));
        }

        return handshake;
    }

    private async Task<CheckRound> CheckInboundAsync(
        CheckedInbound inbound,
        Handshake handshake,
        Tunnel tunnel,
        CancellationToken cancellationToken
    )
    {
        if (handshake.Failure is not null)
        {
            return new CheckRound(Weigh(_requests.FailAll(inbound, handshake)));
        }

        CheckResult[] results = await _requests.RunAsync(inbound, tunnel, cancellationToken);
        bool isClientLost = results[0].Stage == CheckStage.Authentication && !await tunnel.IsAliveAsync(time, cancellationToken);
        if (isClientLost)
        {
            await client.DiscardAsync(tunnel, cancellationToken);
        }

        IEnumerable<CheckResult> validation =
            options.ValidatesCertificates && handshake.Certificate is { } certificate
                ? certificate.Validate(inbound.Name, inbound.ServerName!, time.GetUtcNow())
                : [];
        return new CheckRound(Weigh([.. validation, .. results]), isClientLost);

        CheckResult[] Weigh(CheckResult[] all) =>
            Array.ConvertAll(all, result => inbound.IsReserve && result.IsFailure ? result with { IsAdvisory = true } : result);
    }
}
