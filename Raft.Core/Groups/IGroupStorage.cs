using Microsoft.Extensions.Logging;
using Raft.Core.Storage;

namespace Raft.Core.Groups;

/// <summary>Keeps one storage per group. Calls may overlap, but a group is never opened while it is deleted.</summary>
public interface IGroupStorage
{
    /// <summary>Lists the groups that have data, and finishes deletions that a crash interrupted. Called while no group is open.</summary>
    Task<IReadOnlyCollection<GroupId>> RecoverAsync(CancellationToken cancellationToken);

    /// <summary>Opens a group's storage, or creates an empty one. The caller disposes it.</summary>
    /// <param name="group">The group.</param>
    /// <param name="logger">Names the group in each message.</param>
    /// <param name="cancellationToken">Cancelled when the group is removed or the node stops.</param>
    Task<IRaftStorage> OpenAsync(GroupId group, ILogger logger, CancellationToken cancellationToken);

    /// <summary>
    /// Durably deletes a closed group's data, if it has any. After a crash the data must be either complete or no longer listed.
    /// </summary>
    Task DeleteAsync(GroupId group, CancellationToken cancellationToken);

    /// <summary>A path for the files of the group's state machine, deleted with the group; <c>null</c> if there is none.</summary>
    string? StateDirectoryOf(GroupId group);
}
