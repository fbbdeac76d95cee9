using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;

namespace NexaLoak.Tests.Simulation.Engines;

/// <summary>What must hold at every step of one run of the node. <see cref="EngineHost"/> checks the restarts.</summary>
internal sealed class EngineInvariants(Timeline timeline, Machine machine, EngineSupervisor supervisor)
{
    private static readonly TimeSpan MinRun = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan MaxCrashGap = TimeSpan.FromMinutes(9);
    private static readonly TimeSpan MaxReadmission = TimeSpan.FromSeconds(10);

    private readonly HashSet<string> _removedUsers = [];
    private readonly TimeSpan _nodeStartedAt = timeline.Now;
    private EngineProcess? _drainedFor;
    private EngineProcess? _previous = machine.Process;
    private TimeSpan _crashedAt;
    private int _crashes;
    private string[] _users = [];
    private TimeSpan _undisturbedSince;

    /// <summary>Call this before the running process crashes. An earlier exit is a failed start, which has another finding.</summary>
    public void OnCrash()
    {
        if (machine.Process is { IsAlive: true } process && process.Age >= MinRun && timeline.Now - _nodeStartedAt >= MinRun)
        {
            (_crashes, _crashedAt) = (_crashes + 1, timeline.Now);
        }
    }

    /// <summary>The operator's next command may end a drain.</summary>
    public void OnSteered() => _drainedFor = null;

    public void Check(FleetData fleet)
    {
        EngineProcess? process = machine.Process;
        bool isDrained = fleet.RestartDrains.Contains("n1");
        _drainedFor = process != _previous && isDrained ? process : _drainedFor;
        _removedUsers.UnionWith(process is not null && process == _previous ? _users.Except(process.Users) : []);
        (_previous, _users) = (process, [.. process?.Users ?? []]);
        timeline.Require(
            isDrained || _drainedFor is not { IsStarting: true, CannotListen: false },
            "The drain ends before the engine listens"
        );

        // A change by the operator may have removed the cause.
        bool isChanging = fleet.VpnRollout.IsActive || fleet.DocumentUses.GetValueOrDefault("n1")?.Version != fleet.Vpn.Version;
        if (isChanging || machine.RequestedRestarts > 0 || timeline.Now - _crashedAt > MaxCrashGap)
        {
            _crashes = 0;
        }

        timeline.Require(_crashes < 3 || supervisor.Health.DegradedSince is not null, "Repeated crashes are missing from the status");

        // On a full disk, an engine starts with a file that still has them.
        _undisturbedSince = isChanging || machine.LacksCpu || process is not { Answers: true } ? timeline.Now : _undisturbedSince;
        timeline.Require(
            timeline.Now - _undisturbedSince < MaxReadmission || !_removedUsers.Overlaps(_users),
            "A restart has let removed users in again"
        );
    }
}
