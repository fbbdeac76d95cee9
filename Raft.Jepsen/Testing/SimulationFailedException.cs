namespace Raft.Testing;

/// <summary>A simulation found a bug. The message names the cause, the command and the seed.</summary>
public sealed class SimulationFailedException : Exception
{
    internal SimulationFailedException(Defect defect, int seed, string? replay = null)
        : base(
            $"{defect.Kind}: {defect.Message}\nSeed {seed} failed. To run it again, {replay ?? $"call Replay({seed})"}.",
            defect.Cause
        ) => (Kind, Seed) = (defect.Kind, seed);

    /// <summary>What failed.</summary>
    public SimulationFailureKind Kind { get; }

    /// <summary>The argument for <see cref="ClusterSimulation{TMachine}.Replay"/>.</summary>
    public int Seed { get; }
}
