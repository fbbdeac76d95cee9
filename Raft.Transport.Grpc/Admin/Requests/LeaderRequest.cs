using Raft.Core.Membership;

namespace Raft.Transport.Grpc.Admin.Requests;

/// <summary>A leadership transfer.</summary>
/// <param name="Id">The successor; <c>null</c> for the voter that can take over the soonest.</param>
internal sealed record LeaderRequest(ulong? Id)
{
    private const string Example = """{"id":2}, or {} for any other voter""";

    /// <exception cref="AdminException">The body is not such a request.</exception>
    public static NodeId ReadTarget(ReadOnlySpan<byte> body) =>
        AdminJson.Read(body, AdminJson.Default.LeaderRequest, Example).Id is var id and not 0
            ? new NodeId(id ?? 0)
            : throw AdminJson.Invalid("The id must be at least 1", Example);
}
