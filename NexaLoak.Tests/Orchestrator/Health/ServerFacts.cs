namespace NexaLoak.Tests.Orchestrator.Health;

/// <summary>The ways in which a server can differ from a healthy, connected one.</summary>
[Flags]
public enum ServerFacts
{
    None = 0,
    New = 1 << 0,
    Crashed = 1 << 1,
    NeverHeard = 1 << 2,
    Disconnected = 1 << 3,
    Drained = 1 << 4,
    Leaving = 1 << 5,
    Entry = 1 << 6,
    BehindNat = 1 << 7,
    Down = 1 << 8,
    Banned = 1 << 9,
    OnTrial = 1 << 10,
    Restarting = 1 << 11,
}
