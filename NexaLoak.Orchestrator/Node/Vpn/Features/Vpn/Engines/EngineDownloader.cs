using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Vpn.Engines;

/// <summary>
/// Gets the stable and the requested engine version and the geo files for this server, and reports its engines. A voter also keeps every
/// file of the fleet, for the others.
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
    ILogger<EngineDownloader> logger,
    IServiceHost? host = null
) : Controller(time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(15);

    private readonly UnpackedEngines _unpacked = new(site.EngineFolder);
    private readonly HashSet<string> _verified = [];
    private readonly Dictionary<string, (string Error, long At, bool HadFile)> _failures = [];
    private (DateTime Written, string[] Hashes) _inUse = (default, []);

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
        GeoFile[] geoFiles = [.. fleet.KeptDocuments.SelectMany(document => document.Inputs.Files)];
        string[] hashes = [.. engine.Builds.Select(build => build.Hash), .. geoFiles.Select(file => file.Hash), .. GeoFilesInUse()];
        files.KeepOnly(hashes, TimeProvider.System.GetUtcNow());
        _unpacked.KeepOnly([.. engine.Builds.Select(build => build.Name), shelf.Last()]);
        if (settings.Run is not VpnRun.Elsewhere)
        {
            await InstallAsync(engine, cancellationToken);
        }

        foreach (GeoFile file in geoFiles.Where(file => !IsHere(file.Hash)))
        {
            await TryAsync(file.Hash, file.Name, () => DownloadAsync(file.Hash, file.Size, cancellationToken));
        }

        foreach (EngineBuild build in engine.Builds.Where(build => !site.IsExit && !IsHere(build.Hash)))
        {
            await TryAsync(build, () => DownloadAsync(build, cancellationToken));
        }
    }

    private bool IsHere(string hash) => _verified.Contains(hash) && files.Has(hash);

    // A server that has refused the fleet's config still needs the files of its own.
    private string[] GeoFilesInUse()
    {
        if (host is not null && File.Exists(host.File) && File.GetLastWriteTimeUtc(host.File) is var written && written != _inUse.Written)
        {
            _inUse = (written, [.. GeoNames.MarkedIn(ConfigFile.Read(host.File)).Values]);
        }

        return _inUse.Hashes;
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
            await DownloadAsync(build.Hash, build.Size, cancellationToken);
        }
        catch (OperatorException error)
        {
            // The remedy comes first, because the list of the voters' errors may be cut.
            throw new OperatorException($"{EngineText.HowToInstall(build.Name)} {error.Message}", error);
        }
    }

    private async Task DownloadAsync(string hash, long size, CancellationToken cancellationToken)
    {
        await files.ProvideAsync(hash, size, source, cancellationToken);
        _verified.Add(hash);
    }

    private Task<string?> TryAsync(EngineBuild build, Func<Task> work) =>
        TryAsync(build.Hash, $"{build.Name} for {build.Architecture}", work);

    private async Task<string?> TryAsync(string hash, string title, Func<Task> work)
    {
        // An operator who supplies the missing file need not wait for the next attempt.
        if (
            _failures.TryGetValue(hash, out (string Error, long At, bool HadFile) last)
            && Time.GetElapsedTime(last.At) < RetryDelay
            && last.HadFile == files.Has(hash)
        )
        {
            return last.Error;
        }

        try
        {
            await work();
            _failures.Remove(hash);
            return null;
        }
        catch (Exception error) when (error is OperatorException or IOException or UnauthorizedAccessException)
        {
            if (error.Message != last.Error)
            {
                LogFailed(title, error.Message);
            }

            _failures[hash] = (error.Message, Time.GetTimestamp(), files.Has(hash));
            return error.Message;
        }
    }

    [LoggerMessage(LogLevel.Information, "Received and verified {Engine}.")]
    private partial void LogInstalled(string engine);

    [LoggerMessage(LogLevel.Warning, "Failed to get {File}: {Reason}")]
    private partial void LogFailed(string file, string reason);
}
