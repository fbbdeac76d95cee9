namespace NexaLoak.Tests.Simulation.Engines;

/// <summary>The faults and the operator's actions that a seed draws.</summary>
internal enum EngineEvent
{
    Crash,
    CrashRepeatedly,
    Hang,
    LackCpu,
    FillDisk,
    RestartNode,
    AddUsers,
    RemoveUser,
    SetConfig,
    SetBadConfig,
    InstallEngine,
    InstallBadEngine,
    RestartEngine,
    StopEngine,
}
