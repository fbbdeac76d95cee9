using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Transport.Grpc.Admin.Requests;

namespace Raft.Transport.Grpc.Admin;

/// <summary>What the leader does for admin requests. Each first confirms with a majority that this node leads. Thread-safe.</summary>
internal sealed class LeaderOperations(AdminCluster cluster)
{
    public static LeaderOperation ListMembers => new(HttpMethod.Get, "/members", ListMembersAsync);

    public LeaderOperation ChangeMembers => new(HttpMethod.Patch, "/members", ChangeMembersAsync);

    public LeaderOperation Transfer => new(HttpMethod.Put, "/leader", TransferAsync);

    public static LeaderOperation Activate => new(HttpMethod.Put, "/version", ActivateAsync);

    private static async Task<AdminReply> ListMembersAsync(IRaft raft, byte[] body, CancellationToken cancellationToken) =>
        MembersOf(await ConfirmLeadershipAsync(raft, cancellationToken).ConfigureAwait(false));

    private async Task<AdminReply> ChangeMembersAsync(IRaft raft, byte[] body, CancellationToken cancellationToken)
    {
        var request = MembersRequest.Read(body);
        if (raft != cluster.Node)
        {
            throw new AdminException(StatusCodes.Status400BadRequest, "A group's members follow the cluster's. Leave out the group.");
        }

        RaftStatus status = await ConfirmLeadershipAsync(raft, cancellationToken).ConfigureAwait(false);
        ConfigurationChange change = request.ToChange(status.Configuration, cluster.Options.Peers);
        ConfigurationRefusal? refusal = ConfigurationChanger.Apply(status.Configuration, change, out _);
        if (refusal is null)
        {
            await RequireNewNodesAsync(change, status.Configuration).ConfigureAwait(false);
        }

        // A repeated addition succeeds. The removal of a node that is not a member does not, because its ID may be mistyped.
        bool isRepeated =
            refusal?.Reason == ConfigurationRefusalReason.NothingChanges
            && request is { Remove: null or [], ExpectedIndex: null }
            && status.ConfigurationIndex <= status.CommitIndex;
        if (!isRepeated)
        {
            await ChangeWhileLearnersRespondAsync(raft, change, request.ExpectedIndex, cancellationToken).ConfigureAwait(false);
        }

        return MembersOf(raft.Status);
    }

    /// <summary>A node may answer a probe and still never catch up: it has another history, or has stopped since.</summary>
    private async Task ChangeWhileLearnersRespondAsync(
        IRaft raft,
        ConfigurationChange change,
        ulong? expectedIndex,
        CancellationToken cancellationToken
    )
    {
        using var abandon = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task changed = raft.ChangeMembershipAsync(change, expectedIndex, abandon.Token).AsTask();
        while (await Task.WhenAny(changed, Task.Delay(cluster.WaitLimit, cluster.Time, abandon.Token)).ConfigureAwait(false) != changed)
        {
            cancellationToken.ThrowIfCancellationRequested();
            RaftStatus status = raft.Status;
            if (FindSilentLearner(change, status) is { } silent)
            {
                await abandon.CancelAsync().ConfigureAwait(false);
                throw new AdminException(
                    StatusCodes.Status409Conflict,
                    $"Node {silent.Id} does not respond to the leader, so it stays a learner. "
                        + $"{status.IdentityConflict ?? "Its log may name the cause."} Repeat the request when it works, or remove it."
                );
            }
        }

        await abandon.CancelAsync().ConfigureAwait(false);
        await changed.ConfigureAwait(false);
    }

    private PeerStatus? FindSilentLearner(ConfigurationChange change, RaftStatus status) =>
        status.Peers.FirstOrDefault(peer =>
            !(peer.SinceResponse < cluster.WaitLimit)
            && status.Configuration.Learners.Contains(peer.Id)
            && change.Operations.Any(operation => operation.Kind == ConfigurationOperationKind.AddVoter && operation.Id == peer.Id)
        );

    /// <summary>The change would otherwise wait forever for a node with a wrong address.</summary>
    private async Task RequireNewNodesAsync(ConfigurationChange change, ClusterConfiguration current)
    {
        foreach (ConfigurationOperation added in change.Operations.Where(operation => !current.IsVoter(operation.Id)))
        {
            if (
                cluster.Transport is { } transport
                && added.Kind != ConfigurationOperationKind.Remove
                && (added.Address ?? current.Addresses.GetValueOrDefault(added.Id)) is { } address
                && await transport.ProbeAsync(added.Id, address).ConfigureAwait(false) is { } problem
            )
            {
                throw new AdminException(
                    StatusCodes.Status409Conflict,
                    $"Node {added.Id} does not answer at {address} ({problem.TrimEnd('.')}). Start it first, or correct the address."
                );
            }
        }
    }

    private async Task<AdminReply> TransferAsync(IRaft raft, byte[] body, CancellationToken cancellationToken)
    {
        NodeId target = LeaderRequest.ReadTarget(body);
        RaftStatus status = await ConfirmLeadershipAsync(raft, cancellationToken).ConfigureAwait(false);
        if (target != raft.Id)
        {
            await raft.TransferLeadershipAsync(target, cancellationToken).ConfigureAwait(false);
            status = await AwaitLeaderAsync(raft, cancellationToken).ConfigureAwait(false);
            if (target.IsNone ? status.Leader == raft.Id : status.Leader != target)
            {
                throw new AdminException(StatusCodes.Status409Conflict, $"Node {status.Leader} won the election instead. Try again.");
            }
        }

        return AdminReply.Of(json =>
        {
            json.WriteNumber("leader", status.Leader.Value);
            json.WriteNumber("term", status.Term);
        });
    }

    private async Task<RaftStatus> AwaitLeaderAsync(IRaft raft, CancellationToken cancellationToken)
    {
        long began = cluster.Time.GetTimestamp();
        do
        {
            if (raft.Status is { Leader.IsNone: false } status)
            {
                return status;
            }
        } while (await cluster.TryWaitAsync(began, cancellationToken).ConfigureAwait(false));

        throw new OutcomeUnknownException($"Node {raft.Id} no longer leads, but knows no successor. Ask the other nodes for their status.");
    }

    private static async Task<AdminReply> ActivateAsync(IRaft raft, byte[] body, CancellationToken cancellationToken)
    {
        int version = VersionRequest.ReadVersion(body);
        await ConfirmLeadershipAsync(raft, cancellationToken).ConfigureAwait(false);
        await raft.ActivateVersionAsync(version, cancellationToken).ConfigureAwait(false);
        return AdminReply.Of(json => json.WriteNumber("activeVersion", version));
    }

    private static async Task<RaftStatus> ConfirmLeadershipAsync(IRaft raft, CancellationToken cancellationToken)
    {
        await raft.ReadBarrierAsync(ReadConsistency.Leader, cancellationToken).ConfigureAwait(false);
        return raft.Status;
    }

    private static AdminReply MembersOf(RaftStatus status) =>
        AdminReply.Of(json =>
        {
            json.WriteNumber("configurationIndex", status.ConfigurationIndex);
            json.WriteStartArray("members");
            foreach (NodeId member in status.Configuration.Members)
            {
                WriteMember(json, member, status);
            }

            json.WriteEndArray();
        });

    private static void WriteMember(Utf8JsonWriter json, NodeId member, RaftStatus status)
    {
        ClusterConfiguration members = status.Configuration;
        PeerStatus? peer = status.Peers.FirstOrDefault(peer => peer.Id == member);
        bool isSelf = member == status.Id;
        json.WriteStartObject();
        json.WriteNumber("id", member.Value);
        json.WriteString("address", members.Addresses.GetValueOrDefault(member));
        json.WriteString(
            "role",
            members.IsWitness(member) ? "witness"
                : members.IsVoter(member) ? "voter"
                : "learner"
        );
        json.WriteBoolean("isLeader", member == status.Leader);
        json.WriteBoolean("isResponding", isSelf || peer?.SinceResponse <= new RaftHealthLimits().MaxLeaderSilence);
        json.WriteNumber("lag", isSelf ? 0 : status.CommitIndex - Math.Min(peer?.Match ?? 0, status.CommitIndex));
        json.WriteEndObject();
    }
}
