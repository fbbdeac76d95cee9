using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Mesh;

/// <summary>A change of some of the mesh's settings, which leaves the others as the fleet has them: pure functions.</summary>
internal static class SettingsChange
{
    private const int Count = 9;

    /// <summary>What a function does to any settings: it names those that come out the same whatever they were.</summary>
    public static IEnumerable<MeshValueRecord> Of(Func<MeshSettings, MeshSettings> edit)
    {
        (uint[] one, uint[] other) = (Values(edit(From(new uint[Count]))), Values(edit(From([.. Enumerable.Repeat(1U, Count)]))));
        return Enumerable.Range(0, Count).Where(index => one[index] == other[index]).Select(index => new MeshValueRecord { Field = (uint)index + 1, Value = one[index] });
    }

    /// <summary>Whether it is about settings that there are.</summary>
    public static bool IsSound(IEnumerable<MeshValueRecord> change) => change.All(value => value.Field is > 0 and <= Count);

    /// <summary>The settings after it.</summary>
    public static MeshSettings Apply(IEnumerable<MeshValueRecord> change, MeshSettings settings)
    {
        uint[] values = Values(settings);
        foreach (MeshValueRecord value in change)
        {
            values[value.Field - 1] = value.Value;
        }

        return From(values);
    }

    // In the order of their numbers in MeshSettingsRecord.
    private static uint[] Values(MeshSettings settings) =>
    [
        settings.SendPingIntervalMs, settings.PeerAliveTimeoutMs, settings.TimeoutCheckIntervalMs, settings.RecalculateCoolDownMs,
        settings.JitterToleranceUs, settings.JitterToleranceMultiplier, settings.DampingResistance, settings.AdditionalCostUs, settings.IsStatic ? 1U : 0,
    ];

    private static MeshSettings From(uint[] values) => new()
    {
        SendPingIntervalMs = values[0],
        PeerAliveTimeoutMs = values[1],
        TimeoutCheckIntervalMs = values[2],
        RecalculateCoolDownMs = values[3],
        JitterToleranceUs = values[4],
        JitterToleranceMultiplier = values[5],
        DampingResistance = values[6],
        AdditionalCostUs = values[7],
        IsStatic = values[8] != 0,
    };
}
