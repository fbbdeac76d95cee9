using System.Collections.Immutable;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Mesh;

/// <summary>The ways that packets take: all go straight but those of which it says otherwise.</summary>
/// <param name="Version">1, 2, 3 and so on; 0 before the first.</param>
/// <param name="Hash">Of all detours: by it a server says which ones it goes by.</param>
/// <param name="Detours">Ordered by from, then to.</param>
internal sealed record MeshWays(ulong Version, string Hash, ImmutableArray<Detour> Detours)
{
    private const int HashBytes = 8;
    private static readonly Comparer<Detour> ByEnds = Comparer<Detour>.Create((one, other) => (one.From, one.To).CompareTo((other.From, other.To)));

    /// <summary>Before the leader has looked for any.</summary>
    public static MeshWays None { get; } = new(0, HashOf([]), []);

    /// <summary>The next version.</summary>
    public MeshWays Next(IEnumerable<Detour> detours)
    {
        ImmutableArray<Detour> all = [.. detours.Order(ByEnds)];
        return all.SequenceEqual(Detours) ? this : new MeshWays(Version + 1, HashOf(all), all);
    }

    /// <summary>Whom a server hands a packet to.</summary>
    public ulong NextHop(ulong from, ulong to) => Detours.BinarySearch(new Detour(from, to, to), ByEnds) is var place and >= 0 ? Detours[place].Via : to;

    /// <summary>The servers that a packet passes, the last one included; without that one when it goes in circles.</summary>
    public IReadOnlyList<ulong> Path(ulong from, ulong to)
    {
        List<ulong> path = [];
        ulong at = from;
        do
        {
            at = NextHop(at, to);
            if (path.Contains(at))
            {
                break;
            }

            path.Add(at);
        }
        while (at != to);

        return path;
    }

    /// <summary>What a snapshot holds of the detours.</summary>
    public static IEnumerable<DetourRecord> ToRecords(IEnumerable<Detour> detours) => detours.Select(detour => new DetourRecord { From = detour.From, To = detour.To, Via = detour.Via });

    private static string HashOf(ImmutableArray<Detour> detours) => Convert.ToHexStringLower(SHA256.HashData(
        Encoding.ASCII.GetBytes(string.Concat(detours.Select(detour => string.Create(CultureInfo.InvariantCulture, $"{detour.From} {detour.To} {detour.Via}\n")))))[..HashBytes]);
}
