using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Tests.Simulation.Engines;

/// <summary>One run of the engine. It reads its config at once, and listens only after its startup time.</summary>
internal sealed class EngineProcess(Timeline timeline, Engine engine, string file, TimeSpan startupTime)
{
    /// <summary>In a config with which the engine exits instead of listening.</summary>
    public const string ExitsMarker = "exits-at-listen";

    /// <summary>In a config with which the engine passes no request.</summary>
    public const string FailsMarker = "fails-requests";

    private readonly TimeSpan _startedAt = timeline.Now;

    public Engine Engine => engine;

    /// <summary>Without the users.</summary>
    public string Config { get; } = ConfigFile.Read(file);

    public HashSet<string> Users { get; } = [.. UserLists.LabelsIn(File.ReadLines(file))];

    public TaskCompletionSource<string> Exit { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public bool IsHung { get; set; }

    public TimeSpan Age => timeline.Now - _startedAt;

    public bool IsAlive => !Exit.Task.IsCompleted;

    public bool IsStarting => IsAlive && Age < startupTime;

    /// <summary>Versions with an odd number cannot listen either.</summary>
    public bool CannotListen => Config.Contains(ExitsMarker, StringComparison.Ordinal) || engine.Version.Build % 2 == 1;

    public bool Listens => IsAlive && !IsStarting && !CannotListen;

    public bool Answers => Listens && !IsHung;

    public bool Serves => Answers && !Config.Contains(FailsMarker, StringComparison.Ordinal);
}
