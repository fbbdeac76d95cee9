using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Orchestrator.Features.Vpn.Engines;

/// <summary>
/// Chooses the engine by which this server's service runs. The node keeps a copy of each version that it has run by, so that an update of the program changes nothing until the fleet has tried it.
/// </summary>
internal sealed class EngineShelf(VpnSettings settings, VpnSite site, ChildLauncher launcher, FleetState state) : IVpnEngine
{
    private const string LastFile = "last";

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

    /// <summary>The one to run by.</summary>
    /// <exception cref="OperatorException">There is none, or it can't be used.</exception>
    public async Task<Engine> ChooseAsync(CancellationToken cancellationToken)
    {
        Engine found = await EngineFinder.FindAsync(settings, launcher, cancellationToken);
        _installed = found;
        string wanted = Wanted();
        string kept = FileOf(wanted);
        return wanted == found.Name || !File.Exists(kept) ? found : found with
        {
            Program = kept,
            Version = Version.Parse(wanted.Split(' ')[1]),
            Home = Path.GetDirectoryName(found.Program)!,
        };
    }

    /// <inheritdoc/>
    public async Task<(IReadOnlyList<string> Command, bool IsXray)> FindAsync(string file, CancellationToken cancellationToken)
    {
        Engine engine = await ChooseAsync(cancellationToken);
        return (engine.Run(file), engine.Kind is EngineKind.Xray);
    }

    /// <summary>The same, for a service that is started with it now.</summary>
    /// <exception cref="OperatorException">There is none, or it can't be used.</exception>
    public async Task<Engine> TakeAsync(CancellationToken cancellationToken)
    {
        Engine engine = await ChooseAsync(cancellationToken);
        if (site.EngineFolder.Length > 0 && settings.Run is VpnRun.Child)
        {
            Keep(engine);
        }

        return _running = engine;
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

        string last = Path.Combine(site.EngineFolder, LastFile);
        return wanted.Length > 0 || site.EngineFolder.Length == 0 || !File.Exists(last) ? wanted : File.ReadAllText(last);
    }

    private void Keep(Engine engine)
    {
        string file = FileOf(engine.Name);
        if (!File.Exists(file))
        {
            PrivateFile.CreateFolder(site.EngineFolder);
            AtomicFile.Copy(engine.Program, file);
        }

        // The one before stays: a trial may lead back to it.
        string last = Path.Combine(site.EngineFolder, LastFile);
        string before = File.Exists(last) ? File.ReadAllText(last) : "";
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
