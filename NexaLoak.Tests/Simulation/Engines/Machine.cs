using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Processes;

namespace NexaLoak.Tests.Simulation.Engines;

/// <summary>What outlives the node: the files, the installed engine, the processes and the machine's faults.</summary>
internal sealed class Machine(Timeline timeline, TimeSpan startupTime) : IProgramRunner, IVpnEngine, IDisposable
{
    public const string NoSpace = "No space left on device.";

    private readonly TempDirectory _folder = new();

    public string Folder => _folder.Path;

    public string Program => Path.Combine(Folder, "xray");

    /// <summary>How long the engine needs to load a config.</summary>
    public TimeSpan StartupTime => LacksCpu ? startupTime * 2 : startupTime;

    public EngineProcess? Process { get; set; }

    public Companion Site => field ??= new("the site", timeline, this, TimeSpan.FromSeconds(0.2));

    public Companion Proxy => field ??= new("HAProxy", timeline, this, TimeSpan.FromSeconds(0.2));

    public Companion Relay => field ??= new("the relay", timeline, this, startupTime);

    public bool LacksCpu { get; set; }

    public bool IsDiskFull { get; set; }

    /// <summary>The operator's restarts that have not replaced a working process yet.</summary>
    public int RequestedRestarts { get; set; }

    /// <summary>The program's file holds its name and version.</summary>
    public void Install(int build)
    {
        File.WriteAllText(Program, $"Xray 26.7.{build}");
        File.SetLastWriteTimeUtc(Program, timeline.Time.GetUtcNow().UtcDateTime);
    }

    public void RequireDiskSpace()
    {
        if (IsDiskFull)
        {
            throw new IOException(NoSpace);
        }
    }

    public async Task<ProgramOutcome> RunAsync(IReadOnlyList<string> command, CancellationToken cancellationToken)
    {
        if (command is [var program, "-version"])
        {
            await Task.Delay(Timeline.Step, timeline.Time, cancellationToken);
            return new(true, await File.ReadAllLinesAsync(program, cancellationToken));
        }

        // The node has just written the config to test.
        RequireDiskSpace();
        await Task.Delay(StartupTime, timeline.Time, cancellationToken);
        return new(true, []);
    }

    public Task<(IReadOnlyList<string> Command, bool IsXray)> FindAsync(string file, CancellationToken cancellationToken) =>
        Task.FromResult<(IReadOnlyList<string>, bool)>(([Program, file], true));

    public void Dispose() => _folder.Dispose();
}
