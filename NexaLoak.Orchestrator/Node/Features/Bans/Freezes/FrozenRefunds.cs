using System.Net;
using NexaLoak.Orchestrator.Features.Traffic;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Features.Bans.Freezes;

/// <summary>Keeps what the engine has written to a frozen connection off its user's quota, because no page comes of it.</summary>
/// <param name="tracker">Knows the padded probes, which have their credit already.</param>
/// <param name="list">Lists the open connections.</param>
/// <param name="credits">Gets the bytes.</param>
internal sealed class FrozenRefunds(FreezeTracker tracker, Func<IReadOnlyList<UserConnection>> list, PaddingCredits credits)
{
    // A socket with this much in its queue may be full. The engine has then counted more, which waits in its own buffers.
    private const int FullQueueBytes = 32 << 10;
    private const int EngineBufferBytes = 512 << 10;

    private HashSet<IPEndPoint> _known = [];

    /// <summary>Credits the connections that have frozen since the last call. Call it before the tracker's update.</summary>
    public void Add(IReadOnlyList<TcpConnection> frozen)
    {
        TcpConnection[] added = [.. frozen.Where(one => !_known.Contains(one.Remote) && !tracker.IsPadded(one.Remote))];
        _known = [.. frozen.Select(one => one.Remote)];
        ILookup<IPAddress, UserConnection> open = (added.Length == 0 ? [] : list()).ToLookup(one => one.Client.Address);
        foreach (TcpConnection connection in added)
        {
            // The app may have given the connection up. It then belongs to the only user at its address.
            IEnumerable<UserConnection> neighbors = open[connection.Remote.Address];
            UserConnection[] exact = [.. neighbors.Where(one => one.Client.Equals(connection.Remote))];
            if ((exact.Length > 0 ? exact : neighbors).Select(one => FleetUsers.NumberIn(one.Label)).Distinct().ToArray() is [var user])
            {
                ulong buffered = connection.Queued < FullQueueBytes ? 0UL : EngineBufferBytes;
                credits.Add(user, (int)Math.Min(connection.Confirmed + connection.Queued + buffered, PaddingCredits.MaxBytes));
            }
        }
    }
}
