using System.ComponentModel;
using System.Net;
using NexaLoak.Orchestrator.Features.Subscriptions.Quality;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>
/// Finds the network of a user who updates through the tunnel. Such a request goes to the tunnel's own server, whose engine knows the
/// user's address. Networks stay in this server's memory. Thread-safe.
/// </summary>
internal sealed partial class TunnelNetworks(
    OpenSessions sessions,
    INetworks networks,
    FleetState state,
    TimeProvider time,
    ILogger<TunnelNetworks> logger
)
{
    // Listing the engine's connections takes at most a fiftieth of a core.
    private const int PausePerWork = 50;

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);

    // It covers an idle app's hourly update.
    private static readonly TimeSpan Retention = TimeSpan.FromHours(2);

    private readonly Lock _lock = new();
    private readonly long _start = time.GetTimestamp();
    private readonly Dictionary<ulong, (string Network, string Country, TimeSpan SeenAt)> _users = [];
    private TimeSpan _listedAt = TimeSpan.MinValue;
    private TimeSpan _pausedUntil;

    private TimeSpan Now => time.GetElapsedTime(_start);

    /// <summary>The network and country of the user's most recently active device; empty if there is none.</summary>
    public async ValueTask<(string Network, string Country)> FindAsync(ulong user, CancellationToken cancellationToken)
    {
        TimeSpan askedAt = Now;
        TimeSpan wait;
        lock (_lock)
        {
            // A user who has just connected is worth a short wait, unless this server has no users from outside.
            wait = _pausedUntil - askedAt;
            if (wait > TimeSpan.Zero && (_users.Count == 0 || _users.ContainsKey(user) || wait > MaxWait))
            {
                return Known(user);
            }
        }

        if (wait > TimeSpan.Zero)
        {
            await Task.Delay(wait, time, cancellationToken);
        }

        lock (_lock)
        {
            if (_listedAt < askedAt)
            {
                List();
            }

            return Known(user);
        }
    }

    private (string, string) Known(ulong user) => _users.TryGetValue(user, out var known) ? (known.Network, known.Country) : ("", "");

    private void List()
    {
        TimeSpan began = Now;
        foreach (DeviceUse device in ReadDevices().OrderByDescending(device => device.IdleMs))
        {
            if (IPAddress.TryParse(device.Address, out IPAddress? address) && ClientAddresses.IsClient(state.View.Fleet, address))
            {
                (string network, string country) = networks.Find(address);
                _users[device.User] = (network, country, began);
            }
        }

        Array.ForEach([.. _users.Where(user => began - user.Value.SeenAt > Retention)], user => _users.Remove(user.Key));
        (_listedAt, _pausedUntil) = (began, Now + ((Now - began) * PausePerWork));
    }

    private IReadOnlyList<DeviceUse> ReadDevices()
    {
        try
        {
            return sessions.Devices();
        }
        catch (Exception error) when (error is Win32Exception or IOException or UnauthorizedAccessException or OperatorException)
        {
            LogNotListed(error.Message);
            return [];
        }
    }

    [LoggerMessage(LogLevel.Warning, "Failed to list the users' connections, so an update may list servers in another order: {Reason}")]
    private partial void LogNotListed(string reason);
}
