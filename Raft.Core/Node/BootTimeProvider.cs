using System.Runtime.InteropServices;

namespace Raft.Core.Node;

/// <summary>
/// The system clock, with timestamps that include the time for which the machine was suspended. On Linux, those of
/// <see cref="TimeProvider.System"/> do not, so a node that was suspended for an hour would treat stale information as current.
/// </summary>
/// <remarks>
/// On Linux, the timestamps come from CLOCK_BOOTTIME. On Windows, the system's timestamps already include suspension. On macOS they do not,
/// and there is no such provider, so do not suspend a leader there. On all platforms, timers are the system's and pause while the machine
/// is suspended.
/// </remarks>
public sealed partial class BootTimeProvider : TimeProvider
{
    private const int BootTime = 7; // CLOCK_BOOTTIME of Linux
    private const long NanosecondsPerSecond = 1_000_000_000;

    private BootTimeProvider()
    {
    }

    /// <summary>The shared instance; <see cref="TimeProvider.System"/> on platforms without CLOCK_BOOTTIME.</summary>
    public static TimeProvider Instance { get; } = OperatingSystem.IsLinux() && TryRead(out _) ? new BootTimeProvider() : System;

    /// <inheritdoc/>
    public override long TimestampFrequency => NanosecondsPerSecond;

    /// <summary>
    /// Returns the clock that a node uses: <paramref name="time"/>, or <see cref="Instance"/> if that is <c>null</c> or
    /// <see cref="TimeProvider.System"/>.
    /// </summary>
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
