using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Features.Vpn.Geo;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Vpn.Engines;

/// <summary>
/// Chooses the engine by which this server's service runs. The node keeps a copy of each version that it has run by, so that an update of the program changes nothing until the fleet has tried it.
/// </summary>
internal sealed class EngineShelf(VpnSettings settings, VpnSite site, IProgramRunner launcher, FleetState state) : IVpnEngine
{
    /// <summary>The name of its directory in the data directory.</summary>
    public const string Folder = "engines";

    private const string LastFile = "last";

    private readonly UnpackedEngines _unpacked = new(site.EngineFolder);
    private volatile Engine? _running;
    private volatile Engine? _installed;
    private volatile Detour? _detour;

    /// <summary>What the service was last started with; <c>null</c> before that.</summary>
    public Engine? Running => _running;

    /// <summary>What was installed when that was last looked at; <c>null</c> before.</summary>
    public Engine? Installed => _installed;

    /// <summary>Whether the service is being switched to another version, which has yet to stay up.</summary>
    public bool IsChanging
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>The kind that this server should run now: that of the fleet's version, if it is here.</summary>
    public EngineKind Kind => Wanted() is var wanted && wanted == _installed?.Name
        ? settings.Engine
        : (Stored(wanted) ?? _unpacked.Find(Last()))?.Kind ?? settings.Engine;

    /// <summary>The kind that it will run once the version that an operator has requested is rolled out.</summary>
    public EngineKind NextKind => state.View.Fleet.Engine.Requested is var requested && requested == _installed?.Name
        ? settings.Engine
        : Stored(requested)?.Kind ?? Kind;

    /// <summary>The versions in this node's data directory.</summary>
    public IEnumerable<string> StoredNames => Directory.Exists(site.EngineFolder)
        ? Directory.EnumerateFiles(site.EngineFolder).Select(file => Path.GetFileName(file).Replace('-', ' '))
            .Where(name => Stored(name) is not null).Union(_unpacked.Names).Order(StringComparer.Ordinal)
        : [];

    private bool KeepsCopies => site.EngineFolder.Length > 0 && settings.Run is VpnRun.Child;

    /// <summary>Copies an engine, so that it can start even if the operator replaces the installed program.</summary>
    public void Store(Engine engine)
    {
        if (KeepsCopies && !File.Exists(FileOf(engine.Name)) && _unpacked.Find(engine.Name) is null)
        {
            PrivateFile.CreateFolder(site.EngineFolder);
            AtomicFile.Copy(engine.Program, FileOf(engine.Name));
        }
    }

    /// <summary>The version that the service was last started with, also before this node started; empty for none.</summary>
    public string Last()
    {
        string last = Path.Combine(site.EngineFolder, LastFile);
        return site.EngineFolder.Length > 0 && File.Exists(last) ? File.ReadAllText(last) : "";
    }

    /// <summary>The one to run by.</summary>
    /// <exception cref="OperatorException">There is none, or it can't be used.</exception>
    public Task<Engine> ChooseAsync(CancellationToken cancellationToken) => ChooseAsync(Kind, cancellationToken);

    /// <summary>The best one of a kind.</summary>
    /// <exception cref="OperatorException">There is none, or it can't be used.</exception>
    public async Task<Engine> ChooseAsync(EngineKind kind, CancellationToken cancellationToken)
    {
        try
        {
            _installed = await EngineFinder.FindAsync(settings, launcher, cancellationToken);
        }
        catch (OperatorException) when (kind != settings.Engine || _unpacked.Names.Any() || Distributed().Length > 0)
        {
            // The fleet brings the engine, so this server needs none of its own.
            _installed = null;
        }

        (Engine? found, FleetEngine fleet, string wanted) = (_installed, state.View.Fleet.Engine, Wanted());
        Engine?[] choices =
        [
            _unpacked.Find(wanted), found?.Name == wanted ? found : Stored(wanted), _unpacked.Find(Last()),
            Stored(fleet.Name), found, Stored(Last()), Stored(fleet.Requested),
        ];
        return choices.FirstOrDefault(engine => engine?.Kind == kind)
            ?? throw new OperatorException(Distributed() is { Length: > 0 } name
                ? $"{site.Node} has not received {name} yet. 'nexaloak vpn engine' on a voter shows what is missing."
                : $"{site.Node} has no {kind}. Run 'nexaloak vpn engine install' on a voter.");
    }

    /// <inheritdoc/>
    public async Task<(IReadOnlyList<string> Command, bool IsXray)> FindAsync(string file, CancellationToken cancellationToken)
    {
        Engine engine = await ChooseAsync(_running?.Kind ?? Kind, cancellationToken);
        return (engine.Run(file), engine.Kind is EngineKind.Xray);
    }

    /// <summary>The one for a service that is started now with the config in a file.</summary>
    /// <exception cref="OperatorException">There is none, or it can't be used.</exception>
    public async Task<Engine> TakeAsync(string file, CancellationToken cancellationToken)
    {
        string configuration = File.Exists(file) ? ConfigFile.Read(file) : "";
        Engine engine = await ChooseAsync(settings.EngineOf(configuration), cancellationToken);
        if (KeepsCopies)
        {
            engine = IsChanging ? engine : WithoutTrial(engine);
            Keep(engine);
        }

        return new GeoFolder(site).Attach(_running = engine, configuration);
    }

    /// <summary>The engine that a restart of the node's own child would take. Unlike <see cref="TakeAsync"/>, it keeps nothing.</summary>
    /// <exception cref="OperatorException">There is none, or it can't be used.</exception>
    public async Task<Engine> PeekAsync(string file, CancellationToken cancellationToken)
    {
        string configuration = ConfigFile.Read(file);
        Engine engine = WithoutTrial(await ChooseAsync(settings.EngineOf(configuration), cancellationToken));
        return new GeoFolder(site).Attach(engine, configuration);
    }

    /// <summary>The service runs by this engine since before the node started.</summary>
    public void Adopt(Engine engine) => _running = engine;

    /// <summary>A version does not serve on this server: another one does until the fleet wants something else.</summary>
    public void Avoid(string failed, string instead, string why) => _detour = new Detour(failed, instead, why);

    /// <summary>Why a version is avoided; <c>null</c> if it is not.</summary>
    public string? FailureOf(string version) => _detour is { } detour && detour.Failed == version ? detour.Why : null;

    /// <summary>Allows another trial of the avoided version, once the fleet wants a different one.</summary>
    public void ForgetFailureUnless(string wanted) => _detour = _detour?.Failed == wanted ? _detour : null;

    // Before this node has heard of the fleet it goes on with what it had.
    private string Wanted()
    {
        string wanted = state.View.Fleet.EngineOn(site.Node);
        if (_detour is { } detour && detour.Failed == wanted)
        {
            return detour.Instead;
        }

        return wanted.Length > 0 ? wanted : Last();
    }

    // A restart for another reason, such as a crash, must not bring in a version that has had no trial.
    private Engine WithoutTrial(Engine chosen) =>
        state.View.Fleet.Engine.Name is { Length: > 0 } stable && chosen.Name != stable && chosen.Name != _detour?.Instead
            && Stored(Last()) is { } last && last.Kind == chosen.Kind && last.Name != chosen.Name && FailureOf(last.Name) is null
            ? last
            : chosen;

    private string Distributed() =>
        site.EngineFolder.Length > 0 && state.View.Fleet.Engine is var engine && engine.Distributes(engine.Latest) ? engine.Latest : "";

    // A copy has the geo files of the installed program.
    private Engine? Stored(string name) => _unpacked.Find(name)
        ?? (site.EngineFolder.Length > 0 && Engine.Named(name, FileOf(name)) is { } copy && File.Exists(copy.Program)
            ? copy with { Home = _installed is { } found && found.Kind == copy.Kind ? Path.GetDirectoryName(found.Program)! : "" }
            : null);

    private void Keep(Engine engine)
    {
        string file = FileOf(engine.Name);
        Store(engine);

        // The one before stays: a trial may lead back to it.
        string last = Path.Combine(site.EngineFolder, LastFile);
        string before = Last();
        string[] needed = [last, file, FileOf(before), FileOf(state.View.Fleet.Engine.Name)];
        foreach (string other in Directory.EnumerateFiles(site.EngineFolder).Except(needed))
        {
            File.Delete(other);
        }

        // A restart must not need room on the disk.
        if (before != engine.Name)
        {
            PrivateFile.Replace(last, engine.Name);
        }
    }

    private string FileOf(string name) => Path.Combine(site.EngineFolder, name.Replace(' ', '-'));

    private sealed record Detour(string Failed, string Instead, string Why);
}
