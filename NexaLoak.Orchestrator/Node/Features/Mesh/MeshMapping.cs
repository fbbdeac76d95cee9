using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Mesh;

namespace NexaLoak.Orchestrator.Features.Mesh;

/// <summary>Converts between the mesh's state and its contracts. The state keeps numbers in thousandths of the contracts' units.</summary>
internal static class MeshMapping
{
    /// <summary>The error while the mesh is disabled.</summary>
    public const string Off = "The mesh is off. Run 'nexaloak mesh enable' to connect all servers.";

    private const double Whole = MeshSettings.Whole;

    /// <summary>The whole mesh.</summary>
    public static MeshResponse ToResponse(FleetData fleet)
    {
        var table = LinkTable.Of(fleet);
        FleetMesh mesh = fleet.Mesh;
        return new MeshResponse(
            mesh.IsOn,
            ToResponse(mesh.Settings),
            mesh.Ways.Version,
            mesh.Ways.Hash,
            OverridesOf(fleet),
            [.. fleet.Nodes.Values.Select(node => ToServer(fleet, table, node))]
        );
    }

    /// <summary>The settings.</summary>
    public static MeshSettingsResponse ToResponse(MeshSettings settings) =>
        new(
            settings.SendPingIntervalMs / Whole,
            settings.PeerAliveTimeoutMs / Whole,
            settings.TimeoutCheckIntervalMs / Whole,
            settings.RecalculateCoolDownMs / Whole,
            settings.JitterToleranceUs / Whole,
            settings.JitterToleranceMultiplier / Whole,
            settings.DampingResistance / Whole,
            settings.AdditionalCostUs / Whole,
            settings.IsStatic
        );

    /// <summary>The settings with the request's fields changed.</summary>
    public static MeshSettings Apply(MeshSettingsRequest request, MeshSettings settings) =>
        new()
        {
            SendPingIntervalMs = ToThousandths(request.SendPingIntervalSeconds) ?? settings.SendPingIntervalMs,
            PeerAliveTimeoutMs = ToThousandths(request.PeerAliveTimeoutSeconds) ?? settings.PeerAliveTimeoutMs,
            TimeoutCheckIntervalMs = ToThousandths(request.TimeoutCheckIntervalSeconds) ?? settings.TimeoutCheckIntervalMs,
            RecalculateCoolDownMs = ToThousandths(request.RecalculateCoolDownSeconds) ?? settings.RecalculateCoolDownMs,
            JitterToleranceUs = ToThousandths(request.JitterToleranceMs) ?? settings.JitterToleranceUs,
            JitterToleranceMultiplier = ToThousandths(request.JitterToleranceMultiplier) ?? settings.JitterToleranceMultiplier,
            DampingResistance = ToThousandths(request.DampingResistance) ?? settings.DampingResistance,
            AdditionalCostUs = ToThousandths(request.AdditionalCostMs) ?? settings.AdditionalCostUs,
            IsStatic = request.StaticMode ?? settings.IsStatic,
        };

    /// <summary>A caller's number, rounded to the state's unit.</summary>
    /// <exception cref="OperatorException">It is out of range.</exception>
    public static uint? ToThousandths(double? value) =>
        value switch
        {
            null => null,
            >= 0 and <= uint.MaxValue / Whole => (uint)Math.Round(value.Value * Whole),
            _ => throw OperatorException.Invalid($"The mesh's times, costs and factors must be 0 to {uint.MaxValue / MeshSettings.Whole}."),
        };

    /// <summary>A number of the state in the contracts' unit.</summary>
    public static double? FromThousandths(long? value) => value / Whole;

    /// <summary>The latencies that an operator has set.</summary>
    public static MeshLatencyOverride[] OverridesOf(FleetData fleet) =>
        [
            .. from link in fleet.Mesh.Latencies
            select new MeshLatencyOverride(NameOrAny(fleet, link.Key.From), NameOrAny(fleet, link.Key.To), link.Value / Whole),
        ];

    /// <summary>The route that packets take between two servers.</summary>
    /// <exception cref="OperatorException">The mesh is disabled, or a server is unknown.</exception>
    public static MeshPathResponse ToPath(FleetData fleet, string from, string to)
    {
        if (!fleet.Mesh.IsOn)
        {
            throw new OperatorException(Off);
        }

        (ulong one, ulong other) = (IdOf(fleet, from), IdOf(fleet, to));
        var table = LinkTable.Of(fleet);
        IReadOnlyList<ulong> path = fleet.Mesh.Ways.Path(one, other);
        return new MeshPathResponse(
            [.. path.Prepend(one).Select(id => NameOf(fleet, id))],
            table.LatencyOf(one, path) / Whole,
            table.LatencyOf(one, other) / Whole
        );
    }

    /// <summary>Whether a server uses the latest routing table.</summary>
    public static bool IsCurrent(FleetData fleet, MeshMember member) =>
        !member.Key.IsEmpty
        && member.Trouble.Length == 0
        && (member.WaysVersion, member.WaysHash) == (fleet.Mesh.Ways.Version, fleet.Mesh.Ways.Hash);

    /// <summary>A server's name, or its mesh address if it has left the fleet.</summary>
    public static string NameOf(FleetData fleet, ulong raftId) => fleet.NodeByRaftId(raftId)?.Name ?? PrivateAddress.Of(raftId);

    private static MeshServer ToServer(FleetData fleet, LinkTable table, FleetNode node)
    {
        MeshMember member = fleet.Mesh.Members.GetValueOrDefault(node.RaftId, MeshMember.Unknown);
        MeshServerLink[] links =
        [
            .. from other in fleet.Nodes.Values
            where other != node
            let hops = fleet.Mesh.Ways.Path(node.RaftId, other.RaftId).Select(id => NameOf(fleet, id))
            select new MeshServerLink(other.Name, table.LatencyOf(node.RaftId, other.RaftId) / Whole, [.. hops]),
        ];
        return new MeshServer(
            node.Name,
            PrivateAddress.Of(node.RaftId),
            fleet.Mesh.CostOf(node.RaftId) / Whole,
            member.WaysVersion,
            IsCurrent(fleet, member),
            member.Trouble.Length == 0 ? null : member.Trouble,
            links
        );
    }

    private static string NameOrAny(FleetData fleet, ulong raftId) => raftId == 0 ? MeshService.Any : NameOf(fleet, raftId);

    private static ulong IdOf(FleetData fleet, string name) =>
        fleet.Nodes.GetValueOrDefault(name)?.RaftId ?? throw OperatorException.NotFound(ServerNameError.Explain(fleet, name));
}
