using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>
/// Runs the site while the engine's config uses it. REALITY needs its target for every handshake, so the site is a process beside the
/// engine: in the data plane it outlives the node, and its visitors never take the node's threads or memory.
/// </summary>
/// <param name="server">This server.</param>
/// <param name="host">Has the engine's config.</param>
/// <param name="launcher">Starts the site if there is no data plane.</param>
/// <param name="dataPlane">The data plane; <c>null</c> for none.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">The log.</param>
internal sealed partial class SiteSupervisor(
    VpnSite server,
    IServiceHost host,
    ChildLauncher launcher,
    DataPlaneClient? dataPlane,
    TimeProvider time,
    ILogger<SiteSupervisor> logger
) : Controller(time, logger), ISupervisedProgram
{
    private const string Title = "The site";

    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(35);
    private static readonly TimeSpan CertificateTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan StableAfter = TimeSpan.FromSeconds(10);

    private readonly ILogger _logger = logger;
    private readonly DateTime _programVersion = File.GetLastWriteTimeUtc(ThisProgram.Command[^1]);
    private SiteSettings? _wanted;

    /// <summary>The site's process.</summary>
    public IProcessSlot Slot { get; init; } = new ProcessSlot(Title, launcher, dataPlane, DataPlaneClient.Site);

    // A working site closes a connection without a request.
    Func<CancellationToken, Task> ISupervisedProgram.Probe => token => Slot.AskAsync(_wanted!.HttpSocket, "", token);

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Continuous;

    private ProcessSupervisor Supervisor =>
        LazyInitializer.EnsureInitialized(ref field, () => new ProcessSupervisor(Title, this, Health, Time, _logger));

    /// <inheritdoc/>
    public override void Dispose()
    {
        Supervisor.Dispose();
        base.Dispose();
    }

    /// <summary>
    /// Restarts the site before the engine starts: Xray measures its target then.
    /// A failure does not hold the engine back; the controller retries and reports it.
    /// </summary>
    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        try
        {
            await Supervisor
                .Request(isRestart: Supervisor.RunTime > StableAfter)
                .Handled.Task.WaitAsync(StartTimeout, Time, cancellationToken);
        }
        catch (TimeoutException)
        {
            LogLate();
        }
    }

    async Task<ProgramState> ISupervisedProgram.InspectAsync(CancellationToken cancellationToken)
    {
        _wanted = File.Exists(host.File) ? SiteSettings.In(ConfigFile.Read(host.File)) : null;
        return _wanted is null ? ProgramState.Unwanted
            : await Slot.RunsWithAsync(Identify(_wanted)) ? ProgramState.Current
            : ProgramState.NeedsStart;
    }

    async Task ISupervisedProgram.LaunchAsync(CancellationToken cancellationToken)
    {
        SiteSettings settings = _wanted!;
        await WaitForCertificateAsync(settings, cancellationToken);
        string file = Path.Combine(server.RuntimeDirectory, "site.json");
        PrivateFile.CreateFolder(server.RuntimeDirectory);
        PrivateFile.Replace(file, settings.ToJson());
        await Slot.StartAsync([.. ThisProgram.Command, "site", file], NeedsOf(settings, file), Identify(settings), LogOutput);
    }

    CpuTime ISupervisedProgram.ReadCpuTime() => Slot.ReadCpuTime();

    Task ISupervisedProgram.KillAsync(CancellationToken cancellationToken) => Slot.StopAsync();

    Task<string> ISupervisedProgram.WaitForExitAsync(CancellationToken cancellationToken) => Slot.WaitForExitAsync(cancellationToken);

    Task ISupervisedProgram.OnRunningAsync(CancellationToken cancellationToken)
    {
        LogRunning();
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    protected override Task ReconcileAsync(CancellationToken cancellationToken) => Supervisor.SuperviseAsync(cancellationToken);

    /// <inheritdoc/>
    protected override Task ShutDownAsync() => Slot.ReleaseAsync();

    private string Identify(SiteSettings settings) => $"{_programVersion.Ticks} {settings.ToJson()}";

    // After a reboot the node is still restoring the file.
    private async Task WaitForCertificateAsync(SiteSettings settings, CancellationToken cancellationToken)
    {
        long begun = Time.GetTimestamp();
        while (!settings.CertificateFiles().All(File.Exists))
        {
            if (Time.GetElapsedTime(begun) > CertificateTimeout)
            {
                throw new OperatorException("It cannot start until this server has the domain's certificate.");
            }

            await Task.Delay(PollInterval, Time, cancellationToken);
        }
    }

    private ProgramFiles NeedsOf(SiteSettings settings, string file) =>
        new(file)
        {
            Copied = [.. settings.CertificateFiles(), server.RuntimeDirectory, AdminSiteSettings.FileIn(server.RuntimeDirectory)],
            OwnSockets = [settings.TlsSocket, settings.HttpSocket],
            OutsideSockets = [settings.GateSocket, settings.PageSocket, AdminSocket.PathIn(server.StateDirectory)],
        };

    [LoggerMessage(LogLevel.Information, "The site is running.")]
    private partial void LogRunning();

    [LoggerMessage(LogLevel.Error, "The engine starts without the site, which is not ready yet.")]
    private partial void LogLate();

    [LoggerMessage(LogLevel.Warning, "The site: {Line}")]
    private partial void LogOutput(string line);
}
