using System.Text.Json;
using System.Text.Json.Serialization;
using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Replication;

namespace NexaLoak.Tests.Node;

internal sealed partial class StatusJsonTests
{
    private static readonly RaftStatus Status = new()
    {
        Id = new NodeId(1),
        Role = Role.Leader,
        Term = 3,
        Leader = new NodeId(1),
        LastIndex = 9,
        CommitIndex = 8,
        AppliedIndex = 7,
        StorageId = ulong.MaxValue,
        Configuration = new ClusterConfiguration([new NodeId(1), new NodeId(2)], addresses: [new(new NodeId(2), "https://b:7000")]),
        Peers = [new PeerStatus(new NodeId(2), 8, 10, ProgressState.Replicate, TimeSpan.FromMilliseconds(250))],
        Failure = new IOException("The disk is gone."),
    };

    [Test]
    public void The_status_serializes_by_reflection_and_by_a_generated_context_alike()
    {
        string text = JsonSerializer.Serialize(Status, JsonSerializerOptions.Web);
        Assert.That(JsonSerializer.Serialize(Status, StatusContext.Default.RaftStatus), Is.EqualTo(text));
        Assert.That(text, Does.StartWith("""{"id":1,"role":"leader","term":3,"leader":1,"health":"unhealthy","""));
        Assert.That(text, Does.Contain("""{"2":"https://b:7000"}},"peers":"""));
        Assert.That(
            text,
            Does.Contain(
                """
                "peers":[{"id":2,"match":8,"next":10,"applied":null,"state":"replicate","sinceContactSeconds":0.25,
                """ + "\"sinceResponseSeconds\":0.25}]"
            )
        );
        Assert.That(text, Does.Contain("\"storageId\":\"ffffffffffffffff\"").And.EndWith("\"failure\":\"The disk is gone.\"}"));
    }

    [Test]
    public void Every_public_property_is_in_the_JSON()
    {
        IEnumerable<string> names = typeof(RaftStatus)
            .GetProperties()
            .Select(static property =>
                JsonNamingPolicy.CamelCase.ConvertName(property.Name)
                + ((Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType) == typeof(TimeSpan) ? "Seconds" : "")
            );
        Assert.That(JsonSerializer.SerializeToElement(Status).EnumerateObject().Select(static each => each.Name), Is.SupersetOf(names));
    }

    [JsonSerializable(typeof(RaftStatus))]
    private sealed partial class StatusContext : JsonSerializerContext;
}
