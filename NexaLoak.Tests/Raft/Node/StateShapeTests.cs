using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using NUnit.Framework;
using Raft.Core.StateMachine;
using Raft.Core.StateMachine.Shapes;

namespace NexaLoak.Tests.Node;

/// <summary>What is reported at startup, and which snapshots succeed.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed partial class StateShapeTests
{
    private static readonly ImmutableDictionary<string, int> Pairs = Enumerable.Range(0, 50).ToImmutableDictionary(static i => $"Key{i}");

    private static object[] Supported =>
        [
            Box(Pairs),
            Box(Pairs.WithComparers(StringComparer.Ordinal)),
            Box(Pairs.ToImmutableSortedDictionary()),
            Box<IReadOnlyDictionary<string, int>>(Pairs),
            Box<IReadOnlyDictionary<string, int>>(Pairs.ToFrozenDictionary()),
            Box<IEnumerable<KeyValuePair<string, int>>>(Pairs),
            Box<IReadOnlyList<int?>>([1, null]),
            Box(Pairs.Values.Select(static i => Box(ImmutableList.Create(i))).ToImmutableHashSet()),
            Box(ImmutableQueue.Create(1, 2).Enqueue(3)),
            Box<ImmutableArray<int>?>([1]),
            Box<(int, string)?>((1, "pair \uD83D\uDE00")),
            Box(
                (
                    1.10m,
                    -0.0,
                    0.1f,
                    DateTime.UnixEpoch.ToLocalTime(),
                    DayOfWeek.Friday,
                    new Uri("https://a.example/%41 b"),
                    new Version(1, 2),
                    'x'
                )
            ),
            Box<ReadOnlyMemory<byte>>(new byte[] { 1 }),
            Box<ReadOnlyMemory<int>>(Pairs.Values.ToArray()),
            Box(JsonElement.Parse("""{ "a": 1 }""")),
            Box(Tuple.Create(1, 2)),
            Box<Tree>(new Fork(new Leaf(1) { Name = "a" }, null)),
            new Names(["a"]),
            new Sparse(default),
            Box(ImmutableDictionary<Code, Code>.Empty.Add(new("a"), new("b"))),
            Box(new string('x', 200_000)),
        ];

    private static object[][] Mutable =>
        [
            [Box(Pairs.ToDictionary()), "Holder.Value uses Dictionary. Replace it with Table."],
            [Box(new ConcurrentDictionary<string, int>(Pairs)), "Table"],
            [
                Box(
                    ImmutableList.Create<List<int>>([
                        [1],
                    ])
                ),
                "Holder.Value uses List. Replace it with ImmutableList.",
            ],
            [Box<ISet<int>>(Pairs.Values.ToHashSet()), "ImmutableHashSet"],
            [Box<IReadOnlySet<int>>(ImmutableHashSet.Create(1)), "Holder.Value uses IReadOnlySet. Replace it with ImmutableHashSet."],
            [Box(new int[1]), "ImmutableArray"],
            [Box(new byte[1]), "ReadOnlyMemory<byte>"],
            [Box(new JsonObject { ["a"] = 1 }), "JsonElement"],
            [Box(new Settable()), "Settable.Count can be assigned"],
            [new Encapsulated([1]), "Encapsulated.items uses List"],
            [new List<int>(), "State uses List"],
        ];

    private static object[][] Unrestorable =>
        [
            [Box(Pairs.Keys.ToFrozenSet()), "Holder.Value uses FrozenSet"],
            [Box(Pairs.ToFrozenDictionary()), "Holder.Value uses FrozenDictionary"],
            [Box(Pairs.Keys.ToList().AsReadOnly()), "Holder.Value uses ReadOnlyCollection"],
            [Box(typeof(int)), "Holder.Value uses Type"],
            [Box(Hidden.Instance), "Holder.Value uses Hidden, which JSON cannot construct"],
            [Box(new Misnamed(1)), "matches no property"],
            [Box(Pairs.ToImmutableDictionary(static pair => Box(pair.Key))), "Holder.Value has keys of type Holder"],
            [Box<Unnamed>(new Subtype(1)), "Holder.Value "],
            [Box(new Basket { Total = 1 }), "Holder.Value uses Basket"],
            [Box(ImmutableList.Create(new Skipped { Limit = 0 })), "Skipped.Limit is restored with another value"],
        ];

    [TestCaseSource(nameof(Supported))]
    public void A_supported_state_has_no_problem(object state)
    {
        Assert.That(VerifiedSnapshot.FindProblems(state, ReaderOf(state)), Is.Empty);
        Assert.That(Save(state), Is.EqualTo(JsonSerializer.SerializeToUtf8Bytes(state, TypeOf(state))));
    }

    [TestCaseSource(nameof(Mutable))]
    public void A_mutable_member_is_named_and_saved(object state, string text)
    {
        Assert.That($"{VerifiedSnapshot.FindProblems(state, ReaderOf(state)).Single()}", Does.Contain("mutable").And.Contain(text));
        Assert.That(Save(state), Is.EqualTo(JsonSerializer.SerializeToUtf8Bytes(state, TypeOf(state))));
    }

    [TestCaseSource(nameof(Unrestorable))]
    public void An_unrestorable_member_is_named_and_fails_the_snapshot(object state, string text)
    {
        Assert.That(
            VerifiedSnapshot.FindProblems(state, ReaderOf(state)).Single(static problem => problem.PreventsRestore).Text,
            Does.Contain(text)
        );
        Assert.That(() => Save(state), Throws.TypeOf<NotSupportedException>().With.Message.Contains(text));
    }

    [Test]
    public void Members_without_values_are_checked([Values] bool isGenerated)
    {
        JsonSerializerOptions json = JsonContract.Harden(isGenerated ? MixedJson.Default.Options : JsonSerializerOptions.Default);
        Assert.That(
            StateShape
                .Of(json.GetTypeInfo<Mixed>())
                .Problems.Select(static problem => (problem.Text.Split(' ')[0], problem.PreventsRestore)),
            Is.EquivalentTo([("Mixed.Set", true), ("Mixed.Hidden", true), ("Settable.Count", false), ("Mixed.Misnamed", true)])
        );
        var state = new Mixed(new Fork(new Leaf(1) { Name = "a" }, null), (1, 2), new(["a"]), new(), null, null, null, null);
        using var snapshot = new VerifiedSnapshot(state, ReaderOf(state, json.GetTypeInfo<Mixed>()));
        Assert.That(() => snapshot.WriteTo(Stream.Null, CancellationToken.None), Throws.Nothing);
    }

    private static Holder<T> Box<T>(T value) => new(value);

    private static JsonTypeInfo TypeOf(object state) => JsonContract.Harden(JsonSerializerOptions.Default).GetTypeInfo(state.GetType());

    private static SnapshotReader ReaderOf(object state, JsonTypeInfo? type = null) =>
        new(state, type ?? TypeOf(state), static problem => Assert.Fail(problem.Text));

    private static byte[] Save(object state)
    {
        using var content = new MemoryStream();
        using var snapshot = new VerifiedSnapshot(state, ReaderOf(state));
        snapshot.WriteTo(content, CancellationToken.None);
        return content.ToArray();
    }

    internal sealed record Holder<T>(T Value)
    {
        public override string ToString() => typeof(T).Name;
    }

    internal sealed record Mixed(
        Tree Tree,
        (int, int)? Pair,
        Names Names,
        Skipped Skipped,
        FrozenSet<int>? Set,
        Hidden? Hidden,
        Settable? Settable,
        Misnamed? Misnamed
    );

    [JsonDerivedType(typeof(Leaf), "leaf")]
    [JsonDerivedType(typeof(Fork), "fork")]
    internal abstract record Tree;

    internal sealed record Leaf(int Weight) : Tree
    {
        public required string Name { get; init; }
    }

    internal sealed record Fork(Tree Left, Tree? Right) : Tree;

    [JsonDerivedType(typeof(Subtype))]
    internal record Unnamed;

    internal sealed record Subtype(int Count) : Unnamed;

    internal sealed record Names(ImmutableHashSet<string> Taken)
    {
        public ImmutableHashSet<string> Taken { get; init; } = Taken.WithComparer(StringComparer.OrdinalIgnoreCase);
    }

    internal sealed record Sparse([property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] ImmutableArray<int> Items);

    internal sealed record Skipped
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public int Limit { get; init; } = 10;
    }

    internal sealed class Settable
    {
        public int Count { get; set; }
    }

    internal sealed class Encapsulated(IReadOnlyList<int> items)
    {
        private readonly List<int> _items = [.. items];

        public IReadOnlyList<int> Items => _items;
    }

    internal sealed class Basket : List<int>
    {
        public int Total { get; init; }
    }

    internal sealed class Hidden
    {
        private Hidden() { }

        public static Hidden Instance { get; } = new();
    }

    internal sealed class Misnamed(int start)
    {
        public int Count { get; init; } = start;
    }

    [JsonConverter(typeof(CodeConverter))]
    internal sealed record Code(string Text);

    internal sealed class CodeConverter : JsonConverter<Code>
    {
        public override Code Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => new(reader.GetString()!);

        public override void Write(Utf8JsonWriter writer, Code value, JsonSerializerOptions options) => writer.WriteStringValue(value.Text);

        public override Code ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            new(reader.GetString()!);

        public override void WriteAsPropertyName(Utf8JsonWriter writer, Code value, JsonSerializerOptions options) =>
            writer.WritePropertyName(value.Text);
    }

    [JsonSerializable(typeof(Mixed))]
    private sealed partial class MixedJson : JsonSerializerContext;
}
