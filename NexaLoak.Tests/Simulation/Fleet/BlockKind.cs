namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>What happens in a censored network. Where blocks overlap, the first one is what a client meets.</summary>
internal enum BlockKind
{
    Shutdown,
    Range,
    Address,
    AllAddresses,
    Port,
    Name,
    Freeze,
    FreezeAll,
    ObserverFails,
    ObserverLies,
}
