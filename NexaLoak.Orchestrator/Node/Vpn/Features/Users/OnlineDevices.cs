using System.Net;
using NexaLoak.Orchestrator.Features.Vpn.Accounts;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using Key = (ulong User, uint Device);

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>
/// Keeps a device connected for as long as the engine lists an open request of it, because one over Hysteria2 has no socket. A device must
/// first appear in the access log, which tells an app's probes from use. It does no I/O, and is not thread-safe.
/// </summary>
internal sealed class OnlineDevices
{
    private Dictionary<Key, TimeSpan> _activeAt = [];

    /// <summary>The devices that the log and the sockets show, completed with the engine's list.</summary>
    public IReadOnlyCollection<DeviceUse> Update(IEnumerable<DeviceUse> logged, IEnumerable<OnlineUser> online, TimeSpan now)
    {
        Dictionary<Key, DeviceUse> uses = logged.ToDictionary(use => (use.User, use.Device), use => use.Clone());
        Dictionary<Key, TimeSpan> activeAt = [];
        foreach ((string label, IPAddress address) in online)
        {
            ulong user = FleetUsers.NumberIn(label);
            Key key = (user, DeviceKey.Of(user, address));
            if (uses.TryGetValue(key, out DeviceUse? use))
            {
                use.IsOpen = true;
                activeAt[key] = now - TimeSpan.FromMilliseconds(use.IdleMs);
            }
            else if (_activeAt.TryGetValue(key, out TimeSpan last))
            {
                activeAt[key] = last;
                uses[key] = new DeviceUse
                {
                    User = user,
                    Device = key.Device,
                    Address = address.ToString(),
                    IsOpen = true,
                    IdleMs = (long)(now - last).TotalMilliseconds,
                };
            }
        }

        _activeAt = activeAt;
        return uses.Values;
    }
}
