namespace NexaLoak.Orchestrator.Fleet.Relays;

/// <summary>A port that leads to another one, by TCP and UDP.</summary>
/// <param name="Target">The port of the exit.</param>
/// <param name="Public">The port of the entry.</param>
internal readonly record struct RelayPort(int Target, int Public);
