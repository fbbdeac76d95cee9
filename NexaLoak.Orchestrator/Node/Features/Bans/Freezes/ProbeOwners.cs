using System.Net;
using NexaLoak.Orchestrator.Features.Vpn.Connections;

namespace NexaLoak.Orchestrator.Features.Bans.Freezes;

/// <summary>Finds the user and the inbound of a probe. Listing the connections is costly, so probes share it. Thread-safe.</summary>
/// <param name="list">Lists the open connections.</param>
/// <param name="time">The clock.</param>
internal sealed class ProbeOwners(Func<IReadOnlyList<UserConnection>> list, TimeProvider time)
{
    // Listing takes at most a twentieth of a core, unless probes would wait too long for that.
    private const int PausePerWork = 20;

    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private Task<ILookup<IPEndPoint, UserConnection>>? _next;
    private TimeSpan _pausedUntil;

    private TimeSpan Now => time.GetElapsedTime(0);

    /// <summary>The open connection from a source; <c>null</c> if the access log names no user for it, or several.</summary>
    public async Task<UserConnection?> FindAsync(IPEndPoint source)
    {
        // The probe may arrive before its line in the log.
        TimeSpan began = Now;
        UserConnection[] found;
        do
        {
            found = [.. (await NextListAsync())[source]];
        } while (found.Length == 0 && Now - began < MaxWait);

        return found is [var only] ? only : null;
    }

    private Task<ILookup<IPEndPoint, UserConnection>> NextListAsync()
    {
        lock (_lock)
        {
            return _next ??= ListAsync(_pausedUntil - Now);
        }
    }

    private async Task<ILookup<IPEndPoint, UserConnection>> ListAsync(TimeSpan pause)
    {
        await Task.Delay(pause > TimeSpan.Zero ? pause : TimeSpan.Zero, time).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        TimeSpan began = Now;
        try
        {
            return list().ToLookup(connection => connection.Client);
        }
        finally
        {
            lock (_lock)
            {
                long ticks = Math.Clamp((Now - began).Ticks * PausePerWork, MinPause.Ticks, MaxWait.Ticks);
                (_next, _pausedUntil) = (null, Now + TimeSpan.FromTicks(ticks));
            }
        }
    }
}
