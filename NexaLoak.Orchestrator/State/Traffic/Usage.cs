using System.Collections.Immutable;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Traffic;

/// <summary>What a user has sent and received in one quota period.</summary>
/// <param name="PeriodUnixMs">When the period began.</param>
/// <param name="Up">Bytes sent.</param>
/// <param name="Down">Bytes received.</param>
internal sealed record Usage(long PeriodUnixMs, ulong Up, ulong Down)
{
    /// <summary>How many servers' shares are kept.</summary>
    public const int MaxShares = 8;

    private readonly byte[] _shares = [];

    /// <summary>Before the first byte.</summary>
    public static Usage None { get; } = new(0, 0, 0);

    /// <summary>Which servers reported it.</summary>
    public ImmutableArray<UsageShare> Shares
    {
        get
        {
            List<UsageShare> shares = [];
            for (ReadOnlySpan<byte> rest = _shares; !rest.IsEmpty; )
            {
                shares.Add(new UsageShare(Varints.Take(ref rest), Varints.Take(ref rest), Varints.Take(ref rest)));
            }

            return [.. shares];
        }
        init => _shares = Varints.Pack([.. value.SelectMany(share => (ulong[])[share.Server, share.Up, share.Down])]);
    }

    /// <summary>Its part of the state hash.</summary>
    public ulong Digest => RowDigest.Of(_shares, (ulong)PeriodUnixMs, Up, Down);

    /// <summary>
    /// Counts a server's report. One server too many takes over the smallest share (the Space-Saving algorithm), so a server that has
    /// reported more than 1 / <see cref="MaxShares"/> of the total always has a share, and no share is less than its server reported.
    /// </summary>
    public Usage Add(ulong server, ulong up, ulong down)
    {
        UsageShare? old = ShareOf(server) ?? (Shares.Length < MaxShares ? null : Shares.MinBy(share => share.Up + share.Down));
        var share = new UsageShare(server, (old?.Up ?? 0) + up, (old?.Down ?? 0) + down);
        return this with { Up = Up + up, Down = Down + down, Shares = old is null ? Shares.Add(share) : Shares.Replace(old, share) };
    }

    /// <summary>A server's share; <c>null</c> if it has none.</summary>
    public UsageShare? ShareOf(ulong server) => Shares.FirstOrDefault(share => share.Server == server);

    /// <summary>The usage without a server's share.</summary>
    public Usage Without(ulong server) =>
        ShareOf(server) is { } share ? this with { Up = Up - share.Up, Down = Down - share.Down, Shares = Shares.Remove(share) } : this;

    /// <summary>The shares as a snapshot holds them.</summary>
    public IEnumerable<UsageShareRecord> ShareRecords() =>
        Shares.Select(share => new UsageShareRecord
        {
            Server = share.Server,
            Up = share.Up,
            Down = share.Down,
        });

    /// <summary>Reads it from a snapshot.</summary>
    public static Usage From(long periodUnixMs, ulong up, ulong down, IEnumerable<UsageShareRecord> shares) =>
        new(periodUnixMs, up, down) { Shares = [.. shares.Select(share => new UsageShare(share.Server, share.Up, share.Down))] };
}
