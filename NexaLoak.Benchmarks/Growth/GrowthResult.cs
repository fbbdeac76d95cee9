namespace NexaLoak.Benchmarks.Growth;

/// <summary>The result of a <see cref="GrowthRound"/>.</summary>
/// <param name="Written">The most that a node wrote during the fill, as a multiple of the state's size.</param>
/// <param name="Disk">The largest data directory after the fill, as such a multiple.</param>
/// <param name="Restart">The time until a killed follower is ready again.</param>
/// <param name="Rejoin">The same for a follower whose data was deleted.</param>
/// <param name="Writes">The writes during both.</param>
/// <param name="FailedWrites">How many of them failed.</param>
internal sealed record GrowthResult(double Written, double Disk, TimeSpan Restart, TimeSpan Rejoin, int Writes, int FailedWrites);
