using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using NUnit.Framework;
using Raft.Core.Node.Checksums;
using Raft.Core.StateMachine;
using Raft.Core.StateMachine.Members;

namespace NexaLoak.Tests.Node.Checksums;

/// <summary>Which changes of a typed state count as differences.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed partial class MemberChecksumTests
{
    private static IEnumerable<TestCaseData> Changes =>
        [
            Case("wider number", new Box<int>(1), new Box<long>(1), ""),
            Case("added members", ListOf(new Box<int>(1)), ListOf(new Extended { Value = 1 }), ""),
            Case("added member and checked arguments", ListOf(new Box<string>("a")), ListOf(new Checked("a")), ""),
            Case(
                "added member of a subtype",
                ListOf<Shape>(new Circle(1), new Square(2)),
                ListOf<Shape2>(new Circle2(1), new Square2(2)),
                ""
            ),
            Case("immutable replacement", new List<int> { 1, 2 }, ListOf(1, 2), ""),
            Case("order of a set", new HashSet<int> { 1, 2 }, new HashSet<int> { 2, 1 }, ""),
            Case("order of a dictionary", MapOf(("a", 1), ("b", 2)), MapOf(("b", 2), ("a", 1)), ""),
            Case("removed empty member", new Pair(1, 0), new Box<int>(1), ""),
            Case("removed member", new Pair(1, 2), new Box<int>(1), "State.Limit is missing"),
            Case("removed member that was cleared", new Extended { Value = 1, Limit = 0 }, new Box<int>(1), "State.Limit is missing"),
            Case("changed initializer", new Pair(1, 0), new Extended { Value = 1 }, "State.Limit has other values"),
            Case(
                "initializer of an omitted zero",
                ListOf(new Sparse<int>(1, 0)),
                ListOf(new Extended { Value = 1 }),
                "State.Limit has other values"
            ),
            Case("zero that is no longer omitted", ListOf(new Sparse<int>(1, 0), new(1, 2)), ListOf(new Pair(1, 0), new(1, 2)), ""),
            Case("added member that is omitted", new Box<int>(1), new Sparse<string?>(1, null), ""),
            Case("omitted value that cannot be written", new Box<int>(1), new Sparse<JsonElement>(1, default), ""),
            Case("member used early", new Box<int>(1), new Pair(1, 2), "State.Limit is new, but does not have its default value"),
            Case("order of a list", ListOf(new Box<int>(1), new(2)), ListOf(new Box<int>(2), new(1)), "State.Value has another order"),
            Case("swapped values", MapOf(("a", 1), ("b", 2)), MapOf(("a", 2), ("b", 1)), "State has other values"),
            Case("lost zero", MapOf(("a", 1), ("b", 0)), MapOf(("a", 1)), "State has other values"),
            Case(
                "swapped members",
                new HashSet<Pair> { new(1, 2), new(3, 4) },
                new HashSet<Pair> { new(1, 4), new(3, 2) },
                "State has other items"
            ),
            Case("recursive type", new Link(1, new(2, new(3, null))), new Link(1, new(3, new(2, null))), "State.Value has other values"),
            Case(
                "long text",
                new Box<string>(new string('ü', 9000) + 1),
                new Box<string>(new string('ü', 9000) + 2),
                "State.Value has other values"
            ),
        ];

    [TestCaseSource(nameof(Changes))]
    public void A_change_is_judged_alike_in_both_directions(object before, object after, string difference)
    {
        (StateChecksum old, StateChecksum updated) = (ChecksumOf(before), ChecksumOf(after));
        Assert.That(updated.DescribeDifference(old), Is.EqualTo(difference));
        Assert.That(old.Matches(updated), Is.EqualTo(difference.Length == 0));
    }

    [Test]
    public void A_new_member_may_have_the_value_of_the_initial_state() =>
        Assert.That(ChecksumOf(new Pair(1, 7), initial: new Pair(0, 7)).Matches(ChecksumOf(new Box<int>(1))), Is.True);

    [TestCase(0, true)]
    [TestCase(2, false)]
    public void Generated_metadata_gives_the_same_result(int limit, bool matches) =>
        Assert.That(
            ChecksumOf(new Pair(1, limit), json: PairJson.Default.Options).Matches(ChecksumOf(new Box<int>(1))),
            Is.EqualTo(matches)
        );

    [Test]
    public void Options_that_omit_values_change_only_the_checksum_that_older_versions_compare(
        [Values(JsonIgnoreCondition.WhenWritingDefault, JsonIgnoreCondition.WhenWritingNull)] JsonIgnoreCondition condition,
        [Values] bool isGenerated
    )
    {
        var json = new JsonSerializerOptions(isGenerated ? PairJson.Default.Options : JsonSerializerOptions.Default)
        {
            DefaultIgnoreCondition = condition,
        };
        var state = new Link(0, new(2, null));

        Assert.That(ChecksumOf(state, json: json).DescribeDifference(ChecksumOf(state)), Is.Empty);
        Assert.That(ChecksumOf(new Link(1, null), json: json).Value, Is.EqualTo(ChecksumOf(new Box<int>(1)).Value));
        Assert.That(ChecksumOf(state, json: json).Size, Is.GreaterThan(ChecksumOf(state).Size), "the budget counts both passes");
    }

    [Test]
    public void Generated_metadata_includes_a_value_that_an_attribute_omits() =>
        Assert.That(
            ChecksumOf(new Sparse<int>(1, 0), json: PairJson.Default.Options).Matches(ChecksumOf(new Extended { Value = 1 })),
            Is.False
        );

    [Test]
    public void A_truncated_report_is_ignored()
    {
        var report = new ReplicaReport(ReplicaStanding.Starting, 1, ChecksumOf(new Pair(1, 2)));
        byte[] bytes = BinaryRecord.Attach(report.Write)[0].Payload.ToArray();
        Assert.That(BinaryRecord.Read(bytes, ReplicaReport.Read)!.Checksum!.Matches(report.Checksum), Is.True);
        Assert.That(bytes.Select((_, length) => BinaryRecord.Read(bytes.AsSpan(0, length), ReplicaReport.Read)), Is.All.Null);
    }

    private static StateChecksum ChecksumOf(object state, object? initial = null, JsonSerializerOptions? json = null)
    {
        var type = JsonContract.Harden(json ?? JsonSerializerOptions.Default).GetTypeInfo(state.GetType());
        return new TypedChecksums(() => initial!, type, type) { IsMutable = false }.Compute(state, format: 0, CancellationToken.None);
    }

    private static TestCaseData Case(string name, object before, object after, string difference) =>
        new TestCaseData(before, after, difference).SetArgDisplayNames(name);

    private static ImmutableList<T> ListOf<T>(params T[] items) => [.. items];

    private static Dictionary<string, int> MapOf(params (string, int)[] items) => items.ToDictionary();

    private sealed record Box<T>(T Value);

    private sealed record Pair(int Value, int Limit);

    private sealed record Sparse<T>(int Value, [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] T Limit);

    [JsonSerializable(typeof(Pair))]
    [JsonSerializable(typeof(Link))]
    [JsonSerializable(typeof(Sparse<int>))]
    private sealed partial class PairJson : JsonSerializerContext;

    private sealed record Link(int Value, Link? Next);

    private sealed record Checked(string Value, int Limit = 5)
    {
        public string Value { get; } = Value ?? throw new ArgumentNullException(nameof(Value));
    }

    private sealed record Extended
    {
        public required int Value { get; init; }

        public int Limit { get; init; } = 100;

        public Pair Settings { get; init; } = new(1, 2);

        public ImmutableArray<string> Tags { get; init; } = ["new"];

        public DateTimeOffset Changed { get; init; }

        [JsonConverter(typeof(JsonStringEnumConverter))]
        public DayOfWeek Day { get; init; }

        public int Share => 100 / Value;
    }

    [JsonDerivedType(typeof(Circle), "circle")]
    [JsonDerivedType(typeof(Square), "square")]
    private abstract record Shape;

    private sealed record Circle(int Radius) : Shape;

    private sealed record Square(int Side) : Shape;

    [JsonDerivedType(typeof(Circle2), "circle")]
    [JsonDerivedType(typeof(Square2), "square")]
    private abstract record Shape2;

    private sealed record Circle2(int Radius) : Shape2;

    private sealed record Square2(int Side, int Radius = 3) : Shape2;
}
