using Google.Protobuf;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Access;

/// <summary>A change that somebody has made.</summary>
/// <param name="Number">Its place among all changes ever, from 1.</param>
/// <param name="TimeUnixMs">When, in milliseconds since 1970-01-01 UTC.</param>
/// <param name="Author">Who.</param>
/// <param name="Action">The operation and its fields: "drainServer (name=n2)". Earlier versions also recorded v1 routes.</param>
/// <param name="RequestId">Id of the command.</param>
/// <param name="IsSecurityEvent">Whether it is kept apart from ordinary changes.</param>
internal sealed record AuditEntry(ulong Number, long TimeUnixMs, string Author, string Action, ByteString RequestId, bool IsSecurityEvent)
{
    /// <summary>What a snapshot holds of it.</summary>
    public AuditRecord ToRecord() => new()
    {
        Number = Number, TimeUnixMs = TimeUnixMs, Author = Author, Action = Action, RequestId = RequestId, IsSecurityEvent = IsSecurityEvent,
    };

    /// <summary>The entry that <see cref="ToRecord"/> was called on.</summary>
    public static AuditEntry From(AuditRecord record) =>
        new(record.Number, record.TimeUnixMs, record.Author, record.Action, record.RequestId, record.IsSecurityEvent);
}
