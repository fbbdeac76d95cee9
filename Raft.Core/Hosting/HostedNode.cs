using Raft.Core.Membership;

namespace Raft.Core.Hosting;

/// <summary>
/// Who the hosted node is. <see cref="IRaftBuilder.Services"/> have it for the parts that must tell this node from others, as a storage does that marks
/// its directory.
/// </summary>
/// <param name="ClusterId">Name of the cluster.</param>
/// <param name="Id">The node in it.</param>
public sealed record HostedNode(string ClusterId, NodeId Id)
{
    /// <summary>What its storage begins with; <c>null</c> for nothing. Storages are opened by <see cref="HostedBackup.Open"/>, where this is not <c>null</c>.</summary>
    public HostedBackup? Beginning { get; init; }

    /// <summary>Whether the host asks its storage to use only portable file APIs, on Linux too. For development.</summary>
    public bool PortableDisk { get; init; }

    /// <summary>Whether the host only inspects the node, so that a storage that does not exist must not be created.</summary>
    public bool IsInspected { get; init; }

    /// <summary>Both, as in <c>shop/1</c>.</summary>
    public override string ToString() => $"{ClusterId}/{Id}";
}
