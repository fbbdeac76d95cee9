using System.Collections.Immutable;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Announcements;

/// <summary>What everybody was told lately, numbered by the log: the same on all nodes, so a listener can go on at any of them.</summary>
internal sealed record FleetAnnouncements
{
    /// <summary>Before the first one.</summary>
    public static FleetAnnouncements None { get; } = new();

    /// <summary>The newest ones, the oldest first.</summary>
    public ImmutableList<Announcement> Newest { get; init; } = [];

    /// <summary>Those ever made: the number of the newest.</summary>
    public ulong Count { get; init; }

    /// <summary>The last one that the chats were told of.</summary>
    public ulong Told { get; init; }

    /// <summary>What somebody has not heard yet, and is still to be told.</summary>
    /// <param name="heard">The last number that he has heard; 0 for none.</param>
    /// <param name="nowUnixMs">The time.</param>
    public IEnumerable<Announcement> After(ulong heard, long nowUnixMs) => Newest.Where(one => one.Number > heard && one.UntilUnixMs > nowUnixMs);

    /// <summary>What a snapshot holds of it; <c>null</c> for <see cref="None"/>.</summary>
    public AnnouncementsRecord? ToRecord() => Count == 0 ? null : new AnnouncementsRecord { Newest = { Newest.Select(one => one.ToRecord()) }, Count = Count, Told = Told };

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static FleetAnnouncements From(AnnouncementsRecord? record) =>
        record is null ? None : new FleetAnnouncements { Newest = [.. record.Newest.Select(Announcement.From)], Count = record.Count, Told = record.Told };
}
