using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Vpn.Engines;

/// <summary>
/// Gets the stable and the requested engine version for this server, and reports what it has. A voter also keeps every file of the fleet,
/// for the others.
/// </summary>
internal sealed partial class EngineDownloader(
    VpnSettings settings,
    VpnSite site,
    EngineFiles files,
    EngineShelf shelf,
    IPackageSource source,
    ChildLauncher launcher,
    IRaft raft,
    FleetState state,
    FleetProposer proposer,
    TimeProvider time,
    ILogger<EngineDownloader> logger
) : Controller(time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(15);

    private readonly UnpackedEngines _unpacked = new(site.EngineFolder);
    private readonly HashSet<string> _verified = [];
    private readonly Dictionary<EngineBuild, (string Error, long At, bool HadFile)> _failures = [];

    /// <inheritdoc/>
    protected override Trigger Trigger =>
        Trigger.OnChange(state, fleet => fleet.Engine, Interval).WhenAgreed(state, Command.KindOneofCase.ReportEngines);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        FleetData fleet = state.View.Fleet;
        if (!raft.Status.IsReady || !fleet.Nodes.ContainsKey(site.Node))
        {
            return;
        }

        FleetEngine engine = fleet.Engine;
        string[] hashes = [.. engine.Builds.Select(build => build.Hash)];
        files.KeepOnly(hashes, TimeProvider.System.GetUtcNow());
        _unpacked.KeepOnly([.. engine.Builds.Select(build => build.Name), shelf.Last()]);
        if (settings.Run is not VpnRun.Elsewhere)
        {
            await InstallAsync(engine, cancellationToken);
        }

        foreach (
            EngineBuild build in engine.Builds.Where(build => !site.IsExit && !(_verified.Contains(build.Hash) && files.Has(build.Hash)))
        )
        {
            await TryAsync(build, () => DownloadAsync(build, cancellationToken));
        }
    }

    private async Task InstallAsync(FleetEngine engine, CancellationToken cancellationToken)
    {
        string? offered = engine.Offers.GetValueOrDefault(site.Node);
        var report = new ReportEngines();
        foreach (string name in ((string[])[engine.Name, engine.Requested]).Where(engine.Distributes))
        {
            if (await ProvideAsync(engine, name, cancellationToken) is { } error && name != offered)
            {
                (report.Failed, report.Error) = (name, FleetRules.ToText(error));
            }
        }

        // The server's own program is reported as its offer.
        IEnumerable<string> names = shelf.StoredNames.Where(name =>
            _unpacked.Find(name) is not null || (name != offered && name != shelf.Installed?.Name)
        );
        report.Names.AddRange(names.Take(EngineStock.MaxNames));
        if (!report.Equals(state.View.Fleet.Engine.StockOf(site.Node).ToRecord()))
        {
            proposer.TryForward(new Command { ReportEngines = report });
        }
    }

    /// <returns>Why the version is not here; <c>null</c> if it is.</returns>
    private async Task<string?> ProvideAsync(FleetEngine engine, string name, CancellationToken cancellationToken)
    {
        if (settings.Run is VpnRun.Unit)
        {
            return "With vpn.run set to unit, the fleet can't replace the program. Install that version there, or set vpn.run to child.";
        }

        string architecture = EngineArchive.OwnArchitecture;
        if (engine.BuildOf(name, architecture) is not { } build)
        {
            return $"The fleet has no file of this version for {architecture}. {EngineText.HowToInstall(name)}";
        }

        return _unpacked.Has(build) ? null : await TryAsync(build, async () =>
            {
                await DownloadAsync(build, cancellationToken);
                await _unpacked.AddAsync(build, files.PathOf(build.Hash), launcher, cancellationToken);
                LogInstalled(name);
            });
    }

    private async Task DownloadAsync(EngineBuild build, CancellationToken cancellationToken)
    {
        try
        {
            await files.ProvideAsync(build, source, cancellationToken);
            _verified.Add(build.Hash);
        }
        catch (OperatorException error)
        {
            // The remedy comes first, because the list of the voters' errors may be cut.
            throw new OperatorException($"If the download keeps failing, install the engine again. {error.Message}", error);
        }
    }

    private async Task<string?> TryAsync(EngineBuild build, Func<Task> work)
    {
        // An operator who supplies the missing file need not wait for the next attempt.
        if (
            _failures.TryGetValue(build, out (string Error, long At, bool HadFile) last)
            && Time.GetElapsedTime(last.At) < RetryDelay
            && last.HadFile == files.Has(build.Hash)
        )
        {
            return last.Error;
        }

        try
        {
            await work();
            _failures.Remove(build);
            return null;
        }
        catch (Exception error) when (error is OperatorException or IOException or UnauthorizedAccessException)
        {
            if (error.Message != last.Error)
            {
                LogFailed(build.Name, build.Architecture, error.Message);
            }

            _failures[build] = (error.Message, Time.GetTimestamp(), files.Has(build.Hash));
            return error.Message;
        }
    }

    [LoggerMessage(LogLevel.Information, "Received and verified {Engine}.")]
    private partial void LogInstalled(string engine);

    [LoggerMessage(LogLevel.Warning, "Failed to get {Engine} for {Architecture}: {Reason}")]
    private partial void LogFailed(string engine, string architecture, string reason);
}
