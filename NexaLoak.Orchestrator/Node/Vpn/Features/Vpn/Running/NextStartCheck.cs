using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>
/// Reports a running engine that would not start again. An engine reads its files once, so a deleted key or a damaged geo file would
/// otherwise show only at the next crash or reboot. The engine tests its own config, with the user and the sandbox of a real start.
/// </summary>
internal sealed partial class NextStartCheck(
    IServiceHost host,
    EngineSupervisor supervisor,
    EngineShelf engines,
    EngineLoad load,
    VpnReporter reporter,
    IProgramRunner runner,
    TimeProvider time,
    ILogger<NextStartCheck> logger,
    DataPlaneClient? dataPlane = null
) : Controller(time, logger)
{
    private const string Program = "next-start";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    // For causes other than a change of the engine's files.
    private static readonly TimeSpan ResultLifetime = TimeSpan.FromHours(1);

    private (int Run, long At, FileStamp Files)? _passed;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        // A stopped engine and a refused config have findings of their own.
        if (reporter.Report is not { State: VpnServiceState.Running, DocumentError: "" } || supervisor.IsStarting || engines.IsChanging)
        {
            Report("");
            return;
        }

        if (load.IsOverloaded || HasPassed())
        {
            return;
        }

        _passed = null;
        try
        {
            Report(await TestAsync(cancellationToken));
        }
        catch (OperatorException error) when (error.InnerException is null)
        {
            Report(error.Message);
        }
        catch (Exception error) when (error is OperatorException or IOException or UnauthorizedAccessException)
        {
            // A timeout, a hung data plane or a full disk says nothing about the engine's files.
            LogInconclusive(error.Message);
        }
    }

    private bool HasPassed() =>
        _passed is var (run, at, files) && run == supervisor.Runs && Time.GetElapsedTime(at) < ResultLifetime && files.IsCurrent;

    /// <returns>Why the engine would not start; empty if it would.</returns>
    private async Task<string> TestAsync(CancellationToken cancellationToken)
    {
        int run = supervisor.Runs;
        Engine engine = await engines.PeekAsync(host.File, cancellationToken);
        IReadOnlyList<string> command = engine.Test(host.File);
        ProgramFiles needs = EngineNeeds.OfTest(command, host.File);
        var files = new FileStamp([.. needs.Readable, .. needs.Copied]);
        ProgramOutcome outcome = await (
            dataPlane?.RunAsync(Program, command, needs, cancellationToken) ?? runner.RunAsync(command, cancellationToken)
        );
        if (!outcome.IsSuccess)
        {
            return outcome.WasKilled
                ? throw new IOException("Its test was killed, perhaps for lack of memory.")
                : EngineRejection.Describe(engine, outcome, host.File);
        }

        _passed = (run, Time.GetTimestamp(), files);
        return "";
    }

    private void Report(string error)
    {
        if (error.Length > 0 && error != reporter.RestartError)
        {
            LogWouldFail(error);
        }

        reporter.RestartError = error;
        Health.Report(error.Length == 0 ? null : new OperatorException(error));
    }

    [LoggerMessage(LogLevel.Error, "The VPN engine would not start again: {Reason}")]
    private partial void LogWouldFail(string reason);

    [LoggerMessage(LogLevel.Warning, "Cannot tell whether the VPN engine would start again; the next attempt is in 30 s: {Reason}")]
    private partial void LogInconclusive(string reason);
}
