using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Announcements;

/// <summary>Something that everybody is told.</summary>
/// <param name="Number">1, 2, 3 and so on: by it listeners know where to go on.</param>
/// <param name="Text">One line.</param>
/// <param name="Author">Who says so, for operators.</param>
/// <param name="UnixMs">When, in milliseconds since 1970-01-01 UTC.</param>
/// <param name="UntilUnixMs">Until when it is shown to those who have not heard it.</param>
internal sealed record Announcement(ulong Number, string Text, string Author, long UnixMs, long UntilUnixMs)
{
    /// <summary>What a snapshot holds of it.</summary>
    public AnnouncementRecord ToRecord() => new() { Number = Number, Text = Text, Author = Author, UnixMs = UnixMs, UntilUnixMs = UntilUnixMs };

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static Announcement From(AnnouncementRecord record) => new(record.Number, record.Text, record.Author, record.UnixMs, record.UntilUnixMs);
}
