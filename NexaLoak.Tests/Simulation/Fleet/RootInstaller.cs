using NexaLoak.Orchestrator.Features;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>Models Packaging/install-upgrade. It exchanges the same files with the node as that script.</summary>
internal sealed class RootInstaller(World world, Server server) : IInstallFiles
{
    private static readonly TimeSpan SteadyTime = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan TrialTimeout = TimeSpan.FromSeconds(150);

    private readonly Dictionary<string, string> _files = [];
    private Package? _package;
    private Package? _previous;
    private TimeSpan? _installedAt;

    public PackageDefect Defect => _package is not null && (_package.Victim ?? server) == server ? _package.Defect : PackageDefect.None;

    /// <summary>Whether the server served when it last installed a package. Otherwise nothing could show a defect.</summary>
    public bool HasServedBefore { get; private set; }

    private string Verdict => Read("verdict").Split($"{Read("asked")} ") is ["", var verdict] ? verdict : "";

    public string Read(string name) => _files.GetValueOrDefault(name, "");

    public void Write(string name, string text)
    {
        _files[name] = text;
        world.Change();
    }

    public void Delete(string name) => _files.Remove(name);

    public void Copy(string source, string name) => Write(name, File.ReadAllText(source));

    public void Step()
    {
        if (server.IsGone || server.Faults.Has(FaultKind.Crash))
        {
            _installedAt = _installedAt is null ? null : world.Now;
        }
        else if (_installedAt is { } since)
        {
            world.Change();
            Supervise(world.Now - since);
        }
        else if (Read("request") == "roll-back")
        {
            RollBack(Verdict);
        }
        else if (Read("request") is { Length: > 0 } request)
        {
            (_previous, _installedAt, HasServedBefore) = (_package, world.Now, server.Works);
            Install(world.Packages[request]);
        }
    }

    /// <summary>The operator installs the first version with dpkg.</summary>
    public void Repair()
    {
        _files.Clear();
        _installedAt = null;
        Install(package: null);
    }

    private void Install(Package? package)
    {
        world.Note($"{server.Name} installs {package?.Version ?? "the first version"}");
        server.FailedUntil = Defect is PackageDefect.None ? server.FailedUntil : world.Now;
        _package = package;
        server.Restart();
    }

    private void Supervise(TimeSpan age)
    {
        if (server.Process is null && age >= StartTimeout)
        {
            RollBack("failed it does not start");
        }
        else if (server.Process is not null && age >= SteadyTime)
        {
            Write("installed", _package!.Hash);
            if (Verdict is "passed" or "final")
            {
                Answer($"ok {_package.Version}");
            }
            else if (Verdict.Length > 0 || age >= SteadyTime + TrialTimeout)
            {
                RollBack(Verdict.Length > 0 ? Verdict : "failed it gave no verdict");
            }
        }
    }

    private void RollBack(string outcome)
    {
        Delete("installed");
        Install(_previous);
        Answer(outcome);
    }

    private void Answer(string outcome)
    {
        Write("outcome", outcome);
        Delete("request");
        _installedAt = null;
    }
}
