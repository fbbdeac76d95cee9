using System.Collections.Immutable;
using Google.Protobuf;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Mesh;

/// <summary>A server's part in the mesh, as it told last.</summary>
/// <param name="Key">Public key of its end of all links.</param>
/// <param name="Links">The servers that answer it, by Raft id.</param>
/// <param name="WaysVersion">The ways by which its packets go; 0 for none.</param>
/// <param name="WaysHash">Their hash.</param>
/// <param name="Trouble">Why it has no part in it; empty otherwise.</param>
/// <param name="OwnCostUs">What its own configuration says that it costs to go through it, in microseconds.</param>
internal sealed record MeshMember(ByteString Key, ImmutableArray<MeshLink> Links, ulong WaysVersion, string WaysHash, string Trouble, uint? OwnCostUs)
{
    /// <summary>A server that has told nothing.</summary>
    public static MeshMember Unknown { get; } = new(ByteString.Empty, [], 0, "", "", null);

    /// <summary>Whether two tell the same.</summary>
    public bool Equals(MeshMember? other) =>
        other is not null && (Key, WaysVersion, WaysHash, Trouble, OwnCostUs) == (other.Key, other.WaysVersion, other.WaysHash, other.Trouble, other.OwnCostUs) && Links.SequenceEqual(other.Links);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Key, Links.Length, WaysVersion, WaysHash, Trouble, OwnCostUs);

    /// <summary>What a command and a snapshot hold of it.</summary>
    public ReportMesh ToReport()
    {
        var report = new ReportMesh
        {
            Key = Key, WaysVersion = WaysVersion, WaysHash = WaysHash, Trouble = Trouble,
            Links = { Links.Select(link => new MeshLinkRecord { To = link.To, LatencyUs = link.LatencyUs, Endpoint = link.Endpoint }) },
        };
        if (OwnCostUs is { } cost)
        {
            report.OwnCostUs = cost;
        }

        return report;
    }

    /// <summary>What <see cref="ToReport"/> was called on.</summary>
    public static MeshMember From(ReportMesh report) => new(
        report.Key, [.. report.Links.Select(link => new MeshLink(link.To, link.LatencyUs, link.Endpoint))], report.WaysVersion, report.WaysHash, report.Trouble, report.HasOwnCostUs ? report.OwnCostUs : null);
}
