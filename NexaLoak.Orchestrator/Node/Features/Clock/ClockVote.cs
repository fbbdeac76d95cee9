using NexaLoak.Orchestrator.Fleet;
using Raft.Core.Quorums;

namespace NexaLoak.Orchestrator.Features.Clock;

/// <summary>Decides which time a node keeps: a pure function. All times are epochs of its <see cref="FleetClock"/>.</summary>
/// <param name="Kept">The time that it keeps so far.</param>
/// <param name="SystemMs">Its system clock.</param>
/// <param name="Readings">The clocks of the other voters that answered.</param>
/// <param name="Voters">How many voters the fleet has.</param>
/// <param name="IsVoter">Whether the node is one of them.</param>
internal sealed record ClockVote(ClockSetting? Kept, long SystemMs, IReadOnlyList<ClockReading> Readings, int Voters, bool IsVoter)
{
    /// <summary>Clocks that differ by no more than this agree.</summary>
    public const long ToleranceMs = 10_000;

    /// <summary>How long a jump of the only voter's clock must last before the fleet follows it.</summary>
    public static readonly TimeSpan Probation = TimeSpan.FromMinutes(10);

    /// <summary>How long ago the system clock last jumped.</summary>
    public TimeSpan SinceJump { get; init; }

    private long? ConfirmedMs => Kept is { IsConfirmed: true } ? Kept.EpochMs : null;

    /// <summary>The time to keep, and the skew of the system clock, which is 0 within the tolerance.</summary>
    public (ClockSetting? Setting, long SkewMs) Decide()
    {
        if (Voters == 1 && IsVoter)
        {
            return ConfirmedMs is { } kept && !Agree(kept, SystemMs) && SinceJump < Probation ? Keep(kept) : Follow(SystemMs);
        }

        if (Voters == 1 && Readings is [{ ConfirmedMs: { } voter }])
        {
            // One clock against one: an exit node whose own has not jumped must not expire its users because the voter's has.
            return ConfirmedMs is { } kept && Agree(kept, SystemMs) && !Agree(kept, voter) ? (Kept, SkewFrom(voter)) : Follow(voter);
        }

        if (Voters > 1 && Majority() is { } majority)
        {
            return Follow(majority);
        }

        return ConfirmedMs is { } confirmed ? Keep(confirmed) : Guess();
    }

    private static bool Agree(long first, long second) => Math.Abs(first - second) <= ToleranceMs;

    private long? Majority()
    {
        List<long> clocks = IsVoter ? [SystemMs] : [];
        foreach (ClockReading reading in Readings)
        {
            clocks.Add(reading.SystemMs);
        }

        clocks.Sort();
        int size = MajorityQuorum.Size(Voters);
        for (int first = 0; first + size <= clocks.Count; first++)
        {
            if (Agree(clocks[first], clocks[first + size - 1]))
            {
                return clocks[first + (size / 2)];
            }
        }

        return null;
    }

    // After a start without a majority. The earliest clock is the safest, since it expires nobody.
    private (ClockSetting?, long) Guess()
    {
        long earliest = Readings.Count == 0 ? Math.Min(SystemMs, Kept?.EpochMs ?? SystemMs) : SystemMs;
        foreach (ClockReading reading in Readings)
        {
            if (reading.ConfirmedMs is { } confirmed)
            {
                return Follow(confirmed);
            }

            earliest = Math.Min(earliest, reading.SystemMs);
        }

        return Agree(earliest, SystemMs) ? (null, 0) : (new ClockSetting(earliest, IsConfirmed: false), SkewFrom(earliest));
    }

    private (ClockSetting?, long) Follow(long epochMs) => Keep(Agree(epochMs, SystemMs) ? SystemMs : epochMs);

    private (ClockSetting?, long) Keep(long epochMs) => (new ClockSetting(epochMs, IsConfirmed: true), SkewFrom(epochMs));

    private long SkewFrom(long epochMs) => Agree(epochMs, SystemMs) ? 0 : SystemMs - epochMs;
}
