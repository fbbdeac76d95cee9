namespace NexaLoak.Orchestrator.Fleet.Containment;

/// <summary>A range of user numbers that was given an address. Numbers grow with time, so a range holds accounts of similar age.</summary>
/// <param name="First">The first number.</param>
/// <param name="End">The number after the last.</param>
/// <param name="SinceUnixMs">Since when their subscriptions have the address.</param>
internal readonly record struct Grant(ulong First, ulong End, long SinceUnixMs);
