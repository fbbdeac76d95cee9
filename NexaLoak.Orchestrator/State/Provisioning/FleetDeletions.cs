using System.Collections.Immutable;
using Google.Protobuf;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Provisioning;

/// <summary>The replicated state behind <see cref="DeletionRules"/>.</summary>
internal sealed record FleetDeletions
{
    /// <summary>The limit when the cloud config sets none. Log replay depends on this value.</summary>
    public const int DefaultPerHour = 3;

    /// <summary>The initial state.</summary>
    public static FleetDeletions None { get; } = new();

    /// <summary>Maximum number of automatic deletions in an hour.</summary>
    public int PerHour { get; init; } = DefaultPerHour;

    /// <summary>Times of the latest automatic deletions.</summary>
    public ImmutableList<long> Recent { get; init; } = [];

    /// <summary>The Raft term in which an operator last allowed deletions; 0 for never.</summary>
    public ulong AllowedTerm { get; init; }

    /// <summary>Unknown servers by <see cref="UnknownServer.Key"/>.</summary>
    public ImmutableSortedDictionary<string, UnknownServer> Unknown { get; init; } =
        ImmutableSortedDictionary.Create<string, UnknownServer>(StringComparer.Ordinal);

    /// <summary>Public keys of the members that were removed while unknown servers were left running, oldest first.</summary>
    public ImmutableList<ByteString> RemovedKeys { get; init; } = [];

    /// <summary>The deletions that count against the limit. One stamped by a clock that was days ahead does not block for days.</summary>
    public ImmutableList<long> WithinHour(long nowUnixMs) =>
        Recent.FindAll(time => Math.Abs(nowUnixMs - time) < TimeSpan.MillisecondsPerHour);

    /// <summary>What a snapshot holds of it; <c>null</c> for <see cref="None"/>.</summary>
    public DeletionsRecord? ToRecord() =>
        PerHour == DefaultPerHour && Recent.IsEmpty && AllowedTerm == 0 && Unknown.IsEmpty && RemovedKeys.IsEmpty ? null : new()
        {
            PerHour = (uint)PerHour,
            RecentUnixMs = { Recent },
            AllowedTerm = AllowedTerm,
            Unknown = { Unknown.Values.Select(server => server.ToRecord()) },
            RemovedKeys = { RemovedKeys },
        };

    /// <summary>The inverse of <see cref="ToRecord"/>.</summary>
    public static FleetDeletions From(DeletionsRecord? record) => record is null ? None : new()
    {
        PerHour = (int)record.PerHour,
        Recent = [.. record.RecentUnixMs],
        AllowedTerm = record.AllowedTerm,
        Unknown = None.Unknown.AddRange(record.Unknown.Select(UnknownServer.From).Select(one => KeyValuePair.Create(one.Key, one))),
        RemovedKeys = [.. record.RemovedKeys],
    };
}
