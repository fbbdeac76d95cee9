using System.Runtime.InteropServices;

namespace Raft.Core.Node;

/// <summary>
/// The system's time, with timestamps that also count how long the machine was suspended. Those of <see cref="TimeProvider.System"/> don't on Linux: a node that
/// slept for an hour would take what it knew before for new.
/// </summary>
/// <remarks>
/// On Linux the timestamps are those of CLOCK_BOOTTIME. On Windows the system's own count a suspension. On macOS they don't, and there is no such provider: a
/// node there should not be suspended while it leads. Timers are the system's everywhere: they stand still while the machine does.
/// </remarks>
public sealed partial class BootTimeProvider : TimeProvider
{
    private const int BootTime = 7; // CLOCK_BOOTTIME of Linux
    private const long NanosecondsPerSecond = 1_000_000_000;

    private BootTimeProvider()
    {
    }

    /// <summary>The provider; <see cref="TimeProvider.System"/> where there is no such clock.</summary>
    public static TimeProvider Instance { get; } = OperatingSystem.IsLinux() && TryRead(out _) ? new BootTimeProvider() : System;

    /// <inheritdoc/>
    public override long TimestampFrequency => NanosecondsPerSecond;

    /// <summary>What a node goes by: a time that was chosen for it, or <see cref="Instance"/> for none and for <see cref="TimeProvider.System"/>.</summary>
    public static TimeProvider InPlaceOf(TimeProvider? time) => time is null || ReferenceEquals(time, System) ? Instance : time;

    /// <inheritdoc/>
    public override long GetTimestamp()
        => TryRead(out long nanoseconds) ? nanoseconds : throw new InvalidOperationException("The kernel no longer provides CLOCK_BOOTTIME.");

    private static bool TryRead(out long nanoseconds)
    {
        bool isRead = ClockGetTime(BootTime, out TimeSpec time) == 0;
        nanoseconds = (time.Seconds * NanosecondsPerSecond) + time.Nanoseconds;
        return isRead;
    }

    // It does not wait for anything, so the garbage collector need not be told of it, which would cost more than the call.
    [SuppressGCTransition]
    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    private static partial int ClockGetTime(int clock, out TimeSpec time);

    /// <summary><c>struct timespec</c>.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private readonly struct TimeSpec
    {
        private readonly nint _seconds;
        private readonly nint _nanoseconds;

        public long Seconds => _seconds;

        public long Nanoseconds => _nanoseconds;
    }
}
