using System.Net;
using System.Net.Sockets;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>
/// Restarts an engine that runs but does not answer. It probes a local socket that depends on no network, target or quorum, so a
/// working engine is never restarted for somebody else's fault.
/// </summary>
internal sealed partial class EngineWatchdog(
    VpnSettings settings,
    VpnSite site,
    EngineSupervisor supervisor,
    EngineLoad load,
    OpenSessions sessions,
    VpnReporter reporter,
    CheckOptions options,
    TimeProvider time,
    ILogger<EngineWatchdog> logger
) : Controller(time, logger)
{
    private readonly HangDetector _detector = new(time);
    private volatile CheckResult? _result;

    /// <summary>The latest result; <c>null</c> until the engine has run.</summary>
    public CheckResult? Result => _result;

    /// <summary>The engine's local socket, which closes every connection that it accepts.</summary>
    public UnixDomainSocketEndPoint Socket => new($"\0{CheckAccess.LivenessSocket(site.CheckUser())}");

    /// <summary>Probes that socket.</summary>
    public Func<EndPoint, HealthOptions, TimeProvider, CancellationToken, Task<ProbeResult>> Probe { private get; set; } =
        ServiceProbe.AskAsync;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(options.Interval);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        reporter.FileLimitError = sessions.Engine is { } engine ? OpenFilesCheck.Run(engine.Pid, engine.CountOpenFiles) : "";
        Task<ProbeResult> probe = Probe(Socket, new HealthOptions { AnswerTimeout = options.RequestTimeout }, Time, cancellationToken);
        bool isStarved = await StallMeter.IsStarvedDuringAsync(probe, Time);
        ProbeResult result = await probe;
        bool isLate = result == ProbeResult.Silence && (isStarved || await load.MeasureAsync(cancellationToken));
        bool needsRestart = _detector.Add(isLate ? ProbeResult.Inconclusive : result);
        if (_detector.IsHung || result == ProbeResult.Success)
        {
            string detail =
                _detector.IsRestartDeferred && settings.Restart ? CheckResult.HungAgain : "the engine's process does not answer";
            _result = _detector.IsHung
                ? new CheckResult("", CheckResult.Engine, CheckStage.Engine, detail)
                : new CheckResult("", CheckResult.Engine);
        }

        if (needsRestart && settings.Restart)
        {
            LogRestarting();
            supervisor.RestartHung();
        }
    }

    [LoggerMessage(LogLevel.Warning, "The VPN engine does not answer; restarting it.")]
    private partial void LogRestarting();
}
