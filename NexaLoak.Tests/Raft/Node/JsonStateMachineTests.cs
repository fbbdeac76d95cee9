using System.Buffers;
using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using NexaLoak.Tests.Node.Durable;
using NUnit.Framework;
using Raft.Core.Log;
using Raft.Core.Node;
using Raft.Core.Node.Versions;
using Raft.Core.StateMachine;
using Raft.Testing;

namespace NexaLoak.Tests.Node;

[Parallelizable(ParallelScope.All)]
internal sealed partial class JsonStateMachineTests
{
    [TestCase("""{"$type":"add","Tag":"a"}""", 1)]
    [TestCase("""{"$type":"clear"}""", 2)]
    [TestCase("""{"$type":"add","Tag":"a","Colour":1}""", int.MaxValue)]
    [TestCase("""{"$type":"rename"}""", int.MaxValue)]
    [TestCase("{}", int.MaxValue)]
    [TestCase("null", int.MaxValue)]
    [TestCase("", int.MaxValue)]
    public void Only_a_command_that_is_fully_understood_has_a_version(string json, int version) =>
        Assert.That(new Tags().GetRequiredVersion(NodeCluster.Command(json)), Is.EqualTo(version));

    [Test]
    public void An_exception_fails_the_command_unless_other_replicas_might_not_get_it()
    {
        var tags = new Tags();
        Assert.That(() => tags.Execute(new Add("")), Throws.TypeOf<CommandFailedException>().With.Message.Contains("empty"));
        Assert.That(() => tags.Execute(new Add("plugin")), Throws.TypeOf<FileNotFoundException>());
        Assert.That(() => tags.Apply(new Entry(1, 1, EntryType.Command, """{"$type":"x"}"""u8.ToArray())), Throws.TypeOf<JsonException>());
        Assert.That(tags.Execute(new Add("a")), Is.EqualTo(1));
    }

    [Test]
    public async Task A_wait_ends_with_a_command_or_a_restore()
    {
        var tags = new Tags();
        Task<ImmutableHashSet<string>> one = tags.WaitUntilAsync(static state => state.Count == 1);
        Task<ImmutableHashSet<string>> two = tags.WaitUntilAsync(static state => state.Count == 2);
        tags.Execute(new Add("a"));
        Assert.That(await one.WaitAsync(Eventually.Limit), Is.EquivalentTo(["a"]));
        using var snapshot = new MemoryStream("""["b","c"]"""u8.ToArray());
        tags.Restore(snapshot);
        Assert.That(await two.WaitAsync(Eventually.Limit), Is.EquivalentTo(["b", "c"]));
    }

    [TestCase("""{"a":[1,2],"b":{}}""", """{"b":{},"a":[2,1]}""", true)]
    [TestCase("""["\\","\"]"]""", """["\"]","\\"]""", true)]
    [TestCase("""{"a":1,"b":2}""", """{"a":2,"b":1}""", false)]
    [TestCase("""{"a":[1],"b":[2]}""", """{"a":[2],"b":[1]}""", false)]
    [TestCase("""["x,a,b,y"]""", """["x,b,a,y"]""", false)]
    [TestCase("[[1,2],[3]]", "[[1],[2,3]]", false)]
    [TestCase("[1,1]", "[2,2]", false)]
    public void The_checksum_ignores_only_order(string one, string other, bool isEqual)
    {
        Assert.That(Of(one) == Of(other), Is.EqualTo(isEqual));

        static ulong Of(string json)
        {
            var checksum = new JsonChecksum(CancellationToken.None);
            Array.ForEach(NodeCluster.Command(json), next => checksum.Write([next]));
            return checksum.Value;
        }
    }

    [Test]
    public void Replicas_agree_while_commands_flow_until_one_differs()
    {
        using var cluster = new DurableCluster(3);
        Dictionary<DurableHost, Tags> machines = [];
        cluster.Hosts.ForEach(host => host.Substitute = _ => machines[host] = new Tags());
        (DurableHost leader, DurableHost faulty) = (cluster.Start().Leader, cluster.Follower);
        for (int i = 0; i < 200; i++)
        {
            cluster.Await(leader.Node.ProposeAsync(machines[leader].Commands.Encode(new Add($"{i}"))).AsTask());
        }

        Assert.That(cluster.Await(machines[faulty].ReadAsync(faulty.Node)), Has.Count.EqualTo(200));
        machines[faulty].Execute(new Add("extra"));
        cluster.Pass(seconds: 12);
        Assert.That(cluster.Hosts.Where(static host => host.Node.Status.IsStateDiverged), Is.EqualTo([faulty]));
    }

    [Test]
    public void A_leader_refuses_a_forwarded_command_only_if_it_cannot_apply_it()
    {
        using var cluster = new DurableCluster(3);
        cluster.Hosts.ForEach(static host => host.Substitute = _ => new Unchecked());
        cluster.Hosts[0].Substitute = _ => new Tags();
        DurableHost leader = cluster.Hosts[0];
        if (cluster.Start().Leader != leader)
        {
            cluster.Await(cluster.Leader.Node.TransferLeadershipAsync(leader.Id).AsTask());
        }

        Assert.That(() => Forward("""{"$type":"rename"}"""), Throws.TypeOf<ProposalDroppedException>());
        Assert.That(() => Forward("""{"$type":"clear"}"""), Throws.TypeOf<ProposalDroppedException>());
        Assert.That(Forward("""{"$type":"add","Tag":"a","Colour":null}""").Reply.ToArray(), Is.EqualTo("1"u8.ToArray()));

        ProposalResult Forward(string json) => cluster.Await(cluster.Hosts[1].Node.ForwardAsync(NodeCluster.Command(json)).AsTask());
    }

    [TestCase("""{"$type":"add","Tga":"a"}""", "'Tga'")]
    [TestCase("""{"$type":"add","Tag":1}""", "$.Tag")]
    [TestCase("""{"$type":"dad"}""", "'dad'")]
    public void A_refusal_names_the_mistake(string json, string mistake) =>
        Assert.That(new VersionGate(new Tags()).Check(NodeCluster.Command(json))?.Message, Does.Contain(mistake));

    [Test]
    public void A_new_version_must_declare_the_versions_of_its_commands()
    {
        using var cluster = new DurableCluster(1);
        cluster.Hosts[0].Substitute = _ => new Undeclared();
        Assert.That(cluster.Hosts[0].Start, Throws.InvalidOperationException.With.Message.Contains("override VersionOf"));
    }

    [Test]
    [Long]
    public void A_hash_set_has_the_same_checksum_in_other_processes_and_after_snapshots()
    {
        JsonCommands<Change, int> commands = new Tags().Commands;
        var simulation = new ClusterSimulation<Tags>(
            static _ => new(),
            random =>
                random.Next(30) switch
                {
                    0 => [1],
                    1 => commands.Encode(new Clear()),
                    2 => commands.Encode(new Add("")),
                    var tag => commands.Encode(new Add($"{tag}")),
                },
            static tags => string.Join(',', tags.State.Order(StringComparer.Ordinal))
        )
        {
            Seeds = 3,
        };
        Assert.That(simulation.Run().Warnings, Is.Empty);
    }

    [JsonDerivedType(typeof(Add), "add")]
    [JsonDerivedType(typeof(Clear), "clear")]
    private abstract record Change;

    private sealed record Add(string Tag) : Change;

    private sealed record Clear : Change;

    [JsonSerializable(typeof(ImmutableHashSet<string>))]
    [JsonSerializable(typeof(Change))]
    [JsonSerializable(typeof(int))]
    private sealed partial class TagsJson : JsonSerializerContext;

    private sealed class Unchecked : IStateMachine
    {
        public ReadOnlyMemory<byte> Apply(in Entry entry) => default;
    }

    private sealed class Undeclared() : JsonStateMachine<string, int, int>("")
    {
        public override int Version => 2;

        protected override (string, int) Apply(string state, int command) => (state, command);
    }

    private sealed class Tags() : JsonStateMachine<ImmutableHashSet<string>, Change, int>([], TagsJson.Default.Options)
    {
        public override int Version => 2;

        public int Execute(Change change) => Commands.Decode(Apply(new Entry(1, 1, EntryType.Command, Commands.Encode(change))));

        protected override int VersionOf(Change command) => command is Clear ? 2 : 1;

        protected override bool AllowsException(Exception error) => error is FormatException;

        protected override (ImmutableHashSet<string>, int) Apply(ImmutableHashSet<string> state, Change command) =>
            command switch
            {
                Add { Tag: "" } => throw new FormatException("The tag is empty."),
                Add { Tag: "plugin" } => throw new FileNotFoundException(),
                Add add => (state.Add(add.Tag), state.Count + 1),
                _ => ([], 0),
            };
    }
}
