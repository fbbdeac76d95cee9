using System.Text.Json;
using System.Text.Json.Serialization;
using Raft.Core.Membership;

namespace Raft.Core.Node;

/// <summary>
/// Writes a <see cref="RaftStatus"/> and its <see cref="RaftHealth"/> as JSON, without reflection. The serializer uses it by default, also
/// through a <see cref="JsonSerializerContext"/>. Names are in camel case, node IDs are numbers, and a missing value is null. Thread-safe.
/// </summary>
/// <remarks>A duration is a number whose name ends in <c>Seconds</c>, and an exception is its message.</remarks>
public sealed class RaftStatusJsonConverter : JsonConverter<RaftStatus>
{
    /// <summary>Not supported, because the JSON has only the messages of exceptions.</summary>
    /// <exception cref="NotSupportedException">Always.</exception>
    public override RaftStatus Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        throw new NotSupportedException("A RaftStatus cannot be deserialized. Read the JSON into a type of your own, or a JsonElement.");

    /// <inheritdoc/>
    public override void Write(Utf8JsonWriter writer, RaftStatus value, JsonSerializerOptions options)
    {
        ArgumentNullException.ThrowIfNull(writer);
        ArgumentNullException.ThrowIfNull(value);
        RaftHealth health = RaftHealth.Evaluate(value);
        writer.WriteStartObject();
        writer.WriteNumber("id", value.Id.Value);
        writer.WriteString("role", CamelCase(value.Role.ToString()));
        writer.WriteNumber("term", value.Term);
        WriteOptional(writer, "leader", value.Leader.IsNone ? null : value.Leader.Value);
        writer.WriteString("health", CamelCase(health.State.ToString()));
        writer.WriteString("healthReason", health.Reason.Length == 0 ? null : health.Reason);
        writer.WriteNumber("activeVersion", value.ActiveVersion);
        WriteSeconds(writer, "leadingForSeconds", value.LeadingFor);
        WriteSeconds(writer, "sinceLeaderContactSeconds", value.SinceLeaderContact);

        // As text, because JavaScript would round a random number of 64 bits.
        writer.WriteString("clusterIdentity", value.ClusterIdentity == 0 ? null : $"{value.ClusterIdentity:x16}");
        writer.WriteString("storageId", value.StorageId == 0 ? null : $"{value.StorageId:x16}");
        WriteIndexes(writer, value);
        WriteConfiguration(writer, value.Configuration);
        WritePeers(writer, value.Peers);
        WriteFlags(writer, value);
        WriteProblems(writer, value);
        writer.WriteEndObject();
    }

    private static void WriteIndexes(Utf8JsonWriter writer, RaftStatus status)
    {
        writer.WriteNumber("lastIndex", status.LastIndex);
        writer.WriteNumber("commitIndex", status.CommitIndex);
        writer.WriteNumber("leaderCommitIndex", status.LeaderCommitIndex);
        writer.WriteNumber("appliedIndex", status.AppliedIndex);
        writer.WriteNumber("baseIndex", status.BaseIndex);
        writer.WriteNumber("snapshotIndex", status.SnapshotIndex);
        writer.WriteNumber("configurationIndex", status.ConfigurationIndex);
    }

    private static void WriteConfiguration(Utf8JsonWriter writer, ClusterConfiguration configuration)
    {
        writer.WriteStartObject("configuration");
        WriteIds(writer, "voters", configuration.Voters);
        WriteIds(writer, "votersOutgoing", configuration.VotersOutgoing);
        WriteIds(writer, "learners", configuration.Learners);
        WriteIds(writer, "learnersNext", configuration.LearnersNext);
        WriteIds(writer, "witnesses", configuration.Witnesses);
        writer.WriteStartObject("addresses");
        foreach ((NodeId member, string address) in configuration.Addresses)
        {
            writer.WriteString(member.ToString(), address);
        }

        writer.WriteEndObject();
        writer.WriteEndObject();
    }

    private static void WritePeers(Utf8JsonWriter writer, IReadOnlyList<PeerStatus> peers)
    {
        writer.WriteStartArray("peers");
        foreach (PeerStatus peer in peers)
        {
            writer.WriteStartObject();
            writer.WriteNumber("id", peer.Id.Value);
            writer.WriteNumber("match", peer.Match);
            writer.WriteNumber("next", peer.Next);
            WriteOptional(writer, "applied", peer.Applied);
            writer.WriteString("state", CamelCase(peer.State.ToString()));
            WriteSeconds(writer, "sinceContactSeconds", peer.SinceContact);
            WriteSeconds(writer, "sinceResponseSeconds", peer.SinceResponse);
            writer.WriteEndObject();
        }

        writer.WriteEndArray();
    }

    private static void WriteFlags(Utf8JsonWriter writer, RaftStatus status)
    {
        writer.WriteBoolean("isReady", status.IsReady);
        writer.WriteBoolean("isRemoved", status.IsRemoved);
        writer.WriteBoolean("isRejoining", status.IsRejoining);
        writer.WriteBoolean("isOverloaded", status.IsOverloaded);
        writer.WriteBoolean("isStorageStalled", status.IsStorageStalled);
        writer.WriteBoolean("isStateMachineStalled", status.IsStateMachineStalled);
        writer.WriteBoolean("isReplicationStalled", status.IsReplicationStalled);
        writer.WriteBoolean("isStateDiverged", status.IsStateDiverged);
        writer.WriteBoolean("isStateDisputed", status.IsStateDisputed);
        writer.WriteBoolean("isStopping", status.IsStopping);
        writer.WriteBoolean("isStopped", status.IsStopped);
    }

    private static void WriteProblems(Utf8JsonWriter writer, RaftStatus status)
    {
        WriteIds(writer, "rejoiningMembers", status.RejoiningMembers);
        WriteIds(writer, "divergedMembers", status.DivergedMembers);
        WriteIds(writer, "awaitedFounders", status.AwaitedFounders);
        writer.WriteString("identityConflict", status.IdentityConflict);
        writer.WriteString("leaderWorkFailure", status.LeaderWorkFailure);
        writer.WriteNumber("snapshotFailures", status.SnapshotFailures);
        writer.WriteString("snapshotFailure", status.SnapshotFailure?.Message);
        writer.WriteString("failure", status.Failure?.Message);
    }

    private static void WriteIds(Utf8JsonWriter writer, string name, IReadOnlyList<NodeId> ids)
    {
        writer.WriteStartArray(name);
        foreach (NodeId id in ids)
        {
            writer.WriteNumberValue(id.Value);
        }

        writer.WriteEndArray();
    }

    private static void WriteOptional(Utf8JsonWriter writer, string name, ulong? value)
    {
        if (value is { } number)
        {
            writer.WriteNumber(name, number);
        }
        else
        {
            writer.WriteNull(name);
        }
    }

    private static void WriteSeconds(Utf8JsonWriter writer, string name, TimeSpan? value)
    {
        if (value is { } time)
        {
            writer.WriteNumber(name, Math.Round(time.TotalSeconds, 3));
        }
        else
        {
            writer.WriteNull(name);
        }
    }

    private static string CamelCase(string name) => JsonNamingPolicy.CamelCase.ConvertName(name);
}
