using Microsoft.Extensions.Logging;
using Raft.Core.Membership;

namespace Raft.Core.Groups.Runtime;

/// <summary>The log messages of <see cref="RaftGroups"/>.</summary>
internal static partial class GroupLog
{
    [LoggerMessage(LogLevel.Error, "The replica has failed, and the other groups continue. Fix the cause, then restart this node")]
    public static partial void ReplicaFailed(this ILogger logger, Exception error);

    [LoggerMessage(LogLevel.Error, "The data of the removed group {Id} cannot be deleted. This node keeps trying")]
    public static partial void NotDeleted(this ILogger logger, GroupId id, Exception error);

    [LoggerMessage(
        LogLevel.Warning,
        "The storage has data of {Count} groups that the catalog does not know, such as {Id}. Keep a copy if you delete it"
    )]
    public static partial void UnknownData(this ILogger logger, int count, GroupId id);

    [LoggerMessage(LogLevel.Debug, "The catalog is not available: {Reason}")]
    public static partial void CatalogUnavailable(this ILogger logger, string reason);

    [LoggerMessage(LogLevel.Information, "The group has not adopted the cluster's members yet: {Reason}")]
    public static partial void MembersNotChanged(this ILogger logger, string reason);

    [LoggerMessage(LogLevel.Information, "Leadership was not transferred to node {Target}: {Reason}")]
    public static partial void LeaderNotMoved(this ILogger logger, NodeId target, string reason);

    [LoggerMessage(LogLevel.Critical, "This node no longer manages its groups. Restart it")]
    public static partial void ManagerFailed(this ILogger logger, Exception error);
}
