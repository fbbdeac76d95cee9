using Microsoft.AspNetCore.Http;
using Raft.Core.Membership;

namespace Raft.Transport.Grpc.Admin.Requests;

/// <summary>One atomic membership change.</summary>
/// <param name="Add">New members, and members that get another role.</param>
/// <param name="Remove">The IDs of the members that leave.</param>
/// <param name="Move">Members that get another address.</param>
/// <param name="ExpectedIndex">The change is refused unless the configuration still has this index.</param>
internal sealed record MembersRequest(MembersRequest.Member?[]? Add, ulong[]? Remove, MembersRequest.Member?[]? Move, ulong? ExpectedIndex)
{
    private const string Example = """{"add":[{"id":4,"address":"https://10.0.0.4:7000"}],"remove":[2]}""";

    /// <exception cref="AdminException">The body is not such a request.</exception>
    public static MembersRequest Read(ReadOnlySpan<byte> body) => AdminJson.Read(body, AdminJson.Default.MembersRequest, Example);

    /// <param name="current">The members now.</param>
    /// <param name="peers">The configured addresses, which apply to a new member without one.</param>
    /// <exception cref="AdminException">The request is incomplete, or adds a member at another address.</exception>
    public ConfigurationChange ToChange(ClusterConfiguration current, IReadOnlyDictionary<string, string> peers)
    {
        ConfigurationChange change = ConfigurationChange.Empty;
        foreach (Member? member in Add ?? [])
        {
            NodeId id = ToId(member?.Id ?? 0);

            // A member's address is repeated, because another request may remove it before this one is applied.
            string? address =
                Move?.Any(moved => moved?.Id == id.Value) is true && current.Contains(id) ? null
                : current.Contains(id) ? current.Addresses.GetValueOrDefault(id)
                : AddressOf(member!) ?? ConfiguredAddress(id, peers);
            if (current.Contains(id) && AddressOf(member!) is { } requested)
            {
                RequireSameAddress(id, current.Addresses.GetValueOrDefault(id) ?? peers.GetValueOrDefault(id.ToString()), requested);
            }

            change = member!.Role switch
            {
                null or "voter" => change.AddVoter(id, address),
                "learner" => change.AddLearner(id, address),
                "witness" => change.AddWitness(id, address),
                _ => throw Invalid($"The role of node {id} must be voter, learner or witness"),
            };
        }

        foreach (Member? member in Move ?? [])
        {
            NodeId id = ToId(member?.Id ?? 0);
            change =
                AddressOf(member!) is { } address && member!.Role is null
                    ? change.UpdateAddress(id, address)
                    : throw Invalid($"To move node {id}, give its address and no role");
        }

        change = (Remove ?? []).Aggregate(change, static (before, id) => before.Remove(ToId(id)));
        return change.Operations.Count > 0 ? change : throw Invalid("The request names no node in add, remove or move");
    }

    /// <summary>A mistyped ID would otherwise cut a working member off.</summary>
    private static void RequireSameAddress(NodeId id, string? known, string requested)
    {
        if (
            known != requested
            && !(
                Uri.TryCreate(known, UriKind.Absolute, out Uri? address)
                && Uri.TryCreate(requested, UriKind.Absolute, out Uri? other)
                && address == other
            )
        )
        {
            throw new AdminException(
                StatusCodes.Status409Conflict,
                $"Node {id} is a member already, {(known is null ? "without an address" : $"at {known}")}. "
                    + $"To change its address to {requested}, use move. To add another node, give it an unused ID."
            );
        }
    }

    private static string? AddressOf(Member member) => string.IsNullOrEmpty(member.Address) ? null : member.Address;

    private static string ConfiguredAddress(NodeId id, IReadOnlyDictionary<string, string> peers) =>
        peers.GetValueOrDefault(id.ToString()) ?? throw Invalid($"Node {id} needs an address, because the leader's Raft:Peers has none");

    private static NodeId ToId(ulong id) => id > 0 ? new NodeId(id) : throw Invalid("Each node needs an id of at least 1");

    private static AdminException Invalid(string problem) => AdminJson.Invalid(problem, Example);

    internal sealed record Member(ulong Id, string? Address, string? Role);
}
