using System.Diagnostics;
using System.Net;
using NexaLoak.Orchestrator.Features.Bans.Page;

namespace NexaLoak.Orchestrator.Probe;

/// <summary>Finds servers whose downloads are heavily throttled.</summary>
internal sealed class SpeedCheck
{
    public const int MinKilobytesPerSecond = 64;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds((double)ObserversPage.SpeedBytes / (MinKilobytesPerSecond << 10));

    // The probe's owner may pay for the traffic.
    private static readonly TimeSpan PauseAfterSuccess = TimeSpan.FromMinutes(15);

    private readonly Dictionary<IPEndPoint, long> _passedAt = [];

    /// <summary>Whether two downloads in a row are too slow.</summary>
    public async Task<bool> IsThrottledAsync(IPEndPoint server, PageAddress page, CancellationToken cancellationToken)
    {
        if (_passedAt.TryGetValue(server, out long passed) && Stopwatch.GetElapsedTime(passed) < PauseAfterSuccess)
        {
            return false;
        }

        if (await IsSlowAsync(server, page, cancellationToken) && await IsSlowAsync(server, page, cancellationToken))
        {
            return true;
        }

        _passedAt[server] = Stopwatch.GetTimestamp();
        return false;
    }

    private static async Task<bool> IsSlowAsync(IPEndPoint server, PageAddress page, CancellationToken cancellationToken)
    {
        await using PageConnection? connection = await new TransferCheck(page).OpenAsync(server, page.Name, cancellationToken);
        return connection is not null
            && await connection.AskAsync("GET", page, ObserversPage.Speed, ReadOnlyMemory<byte>.Empty, Limit, cancellationToken)
                is { IsStalled: true, Body.Length: > ObserversPage.Length and < ObserversPage.SpeedBytes };
    }
}
