using NexaLoak.Orchestrator.Fleet.Mesh;

namespace NexaLoak.Orchestrator.Features.Mesh;

/// <summary>Says at which of its addresses another server is tried. They take turns as long as the link is dead, and the one that works stays.</summary>
internal sealed class PlaceChoice(MeshSite site, TimeProvider time)
{
    // Each turn is longer than the last one, so that servers that are gone cost little.
    private const int LongestTurn = 12;
    private static readonly TimeSpan FirstTurn = TimeSpan.FromSeconds(5);
    private readonly Dictionary<ulong, (PlaceKind Kind, long Begun, int Length)> _turns = [];

    /// <summary>Where a server is to be tried now.</summary>
    /// <param name="peer">The server.</param>
    /// <param name="answersFrom">Where its packets come from, as <c>address:port</c>; <c>null</c> while it does not answer.</param>
    public PlaceKind Choose(MeshPeer peer, string? answersFrom)
    {
        PlaceKind[] kinds = [.. Enum.GetValues<PlaceKind>().Where(kind => CanTry(peer, kind))];
        if (kinds is [var only])
        {
            _turns.Remove(peer.RaftId);
            return only;
        }

        bool isKnown = _turns.TryGetValue(peer.RaftId, out (PlaceKind Kind, long Begun, int Length) turn) && kinds.Contains(turn.Kind);
        if (answersFrom is not null && kinds.Contains(KindOf(peer, answersFrom)))
        {
            // The other end may have found this one while this one tried in vain elsewhere, and the next change of any link would send it there again.
            turn = (KindOf(peer, answersFrom), time.GetTimestamp(), 1);
        }
        else if (!isKnown)
        {
            turn = (kinds[0], time.GetTimestamp(), 1);
        }
        else if (answersFrom is null && time.GetElapsedTime(turn.Begun) >= FirstTurn * turn.Length)
        {
            turn = (kinds[(Array.IndexOf(kinds, turn.Kind) + 1) % kinds.Length], time.GetTimestamp(), Math.Min(turn.Length + 1, LongestTurn));
        }

        _turns[peer.RaftId] = turn;
        return turn.Kind;
    }

    private static PlaceKind KindOf(MeshPeer peer, string place) => place.StartsWith('[') ? PlaceKind.Ipv6 : place.Split(':')[0] == peer.LocalAddress ? PlaceKind.Local : PlaceKind.Ipv4;

    private bool CanTry(MeshPeer peer, PlaceKind kind) => kind switch
    {
        PlaceKind.Local => peer.LocalAddress.Length > 0,
        PlaceKind.Ipv6 => site.HasIpv6 && (peer.Ipv6.Length > 0 || peer.Ipv6Endpoint.Length > 0),
        _ => true,
    };
}
