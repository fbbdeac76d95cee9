using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using NUnit.Framework;
using Raft.Core.StateMachine;
using Raft.Core.StateMachine.Pieces;
using Raft.Core.StateMachine.Shapes;
using static NexaLoak.Tests.Node.StateShapeTests;

namespace NexaLoak.Tests.Node;

/// <summary>A snapshot is verified without a second copy of the state, and as strictly as with one.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed partial class PieceCheckTests
{
    private const int Count = 600;
    private const int PieceBytes = 200;

    private static readonly JsonSerializerOptions Indented = new(JsonSerializerOptions.Web) { WriteIndented = true };

    /// <summary>Each has a collection whose text is far longer than a piece.</summary>
    private static object[] Large =>
        [
            Items(),
            Box(Box(Items())),
            Box(Items().ToImmutableDictionary()),
            Box(Items().ToImmutableDictionary(StringComparer.OrdinalIgnoreCase)),
            Items().ToImmutableSortedDictionary(StringComparer.OrdinalIgnoreCase),
            Box<IReadOnlyDictionary<string, Item>>(Items()),
            Box(Items().Values.ToImmutableList()),
            Box(Items().Values.ToImmutableHashSet()),
            Box(ImmutableQueue.CreateRange(Items().Values)),
            Box(Items().Values.ToImmutableArray()),
            Box<ImmutableArray<Item>?>([.. Items().Values]),
            Box<(int, IEnumerable<Item>)?>((1, [.. Items().Values])),
            Table<int, Table<string, Item>>.Empty.Add(1, Items()),
            Table<int, Table<string, Item>?>.Empty.Add(1, null).Add(2, Items()).Add(3, Items().Clear()).Add(4, Items()),
            Box(ImmutableList.Create<Shape>(new Empty(), new Filled(Items(), Items()), new Empty(), new Filled(Items().Clear(), Items()))),
            Box(Table<Code, Item>.Empty.AddRange(Items().Select(static p => KeyValuePair.Create(new Code(p.Key), p.Value)))),
            new Counted(Items(), Count),
        ];

    private static object[][] Faulty =>
        [
            [Box(Items().Values.Select(static item => new Skipped { Limit = item.Number }).ToImmutableList()), "Skipped.Limit"],
            [new Filtered([]) { Numbers = [-1, .. Enumerable.Range(0, 9_000)] }, "Filtered.Numbers"],
            [new Filtered([]) { Numbers = [.. Enumerable.Range(-9_000, 9_000)] }, "Filtered.Numbers"],
            [new Counted(Items(), Count) with { Total = 1 }, "The total is wrong"],
            [Table<string, int>.Empty.Add("\uD83D", 0).AddRange(Numbers()).Add("\uD83E", 0), "State is restored with another"],
            [
                ImmutableSortedSet.Create("\uD83D", "\uDFFF").Union(Numbers().Select(static p => $"\uD83E\uDD00{p.Key}")),
                "State is restored",
            ],
            [Box(Box(Table<string, double>.Empty.Add("a", double.NaN))), "The round trip through JSON failed"],
        ];

    [TestCaseSource(nameof(Large))]
    public void Few_items_are_read_back_at_once(object state)
    {
        foreach (JsonSerializerOptions json in (JsonSerializerOptions[])[JsonSerializerOptions.Default, Indented])
        {
            foreach (int writeBytes in (int[])[1, 7, 100])
            {
                (bool isVerified, int mostCreated) = Check(state, json, writeBytes);
                Assert.That(isVerified);
                Assert.That(mostCreated, Is.InRange(1, 30));
            }
        }
    }

    [Test]
    public void Generated_metadata_is_enough() =>
        Assert.That(Check(Box<Shape>(new Filled(Items(), Items())), ShapeJson.Default.Options, writeBytes: 100) is (true, < 30));

    [TestCaseSource(nameof(Faulty))]
    public void A_state_that_would_not_be_restored_fails_its_snapshot(object state, string cause)
    {
        using var snapshot = new VerifiedSnapshot(state, ReaderOf(state, JsonSerializerOptions.Default));
        Assert.That(() => snapshot.WriteTo(Stream.Null, default), Throws.TypeOf<NotSupportedException>().With.Message.Contains(cause));
    }

    [Test]
    public void No_damaged_byte_of_a_dictionary_of_scalars_passes()
    {
        Table<string, int> state = Table<string, int>.Empty.AddRange(Numbers().Take(30));
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(state);
        Assert.That(Passes(state, json));
        Assert.That(FindUnnoticedDamage(state, json), Is.Empty);
    }

    [Test]
    public void No_damaged_byte_of_nested_collections_passes()
    {
        var state = Box(Table<int, Holder<ImmutableList<int>>>.Empty.Add(1, new([.. Enumerable.Range(10, 90)])).Add(2, new([3])));
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(state);
        Assert.That(Passes(state, json));
        Assert.That(FindUnnoticedDamage(state, json), Is.Empty);
        Assert.That(Passes(state, Encoding.UTF8.GetBytes(JsonSerializer.Serialize(state).Replace(",99]", "]"))), Is.False);
    }

    [Test]
    public void A_constructor_that_copies_its_collection_is_verified_as_a_whole()
    {
        var state = new Copying([.. Enumerable.Range(0, 20_000)]);
        SnapshotReader reader = ReaderOf(state, JsonSerializerOptions.Default);
        using var content = new MemoryStream();
        using var snapshot = new VerifiedSnapshot(state, reader);
        snapshot.WriteTo(content, CancellationToken.None);
        Assert.That(content.ToArray().SequenceEqual(JsonSerializer.SerializeToUtf8Bytes(state, reader.Type)));
    }

    [Test]
    public void Pieces_warn_of_text_and_comparers()
    {
        ImmutableDictionary<string, string> texts = Numbers().ToImmutableDictionary(static pair => pair.Key, static _ => "text");
        Assert.That(WarningOf(texts.Add("cut", "\uD83D")), Does.StartWith("Holder.Value has half of a surrogate pair"));
        Assert.That(
            WarningOf(texts.WithComparers(StringComparer.OrdinalIgnoreCase)),
            Does.StartWith("Holder.Value is restored with another")
        );

        string WarningOf(ImmutableDictionary<string, string> state)
        {
            List<string> warnings = [];
            JsonTypeInfo type = JsonContract.Harden(JsonSerializerOptions.Default).GetTypeInfo(Box(state).GetType());
            using var snapshot = new VerifiedSnapshot(Box(state), new(Box(texts.Clear()), type, problem => warnings.Add(problem.Text)));
            snapshot.WriteTo(Stream.Null, CancellationToken.None);
            return warnings.Single();
        }
    }

    [Test]
    public void An_error_of_the_disk_is_not_blamed_on_the_state()
    {
        using var snapshot = new VerifiedSnapshot(Items(), ReaderOf(Items(), JsonSerializerOptions.Default));
        using var closed = new MemoryStream();
        closed.Close();
        Assert.Throws<ObjectDisposedException>(() => snapshot.WriteTo(closed, CancellationToken.None));
    }

    private static Holder<T> Box<T>(T value) => new(value);

    private static Table<string, Item> Items() =>
        Table<string, Item>.Empty.AddRange(
            Enumerable.Range(0, Count).Select(static i => KeyValuePair.Create($"k\\\"{{[,{i}", new Item(i)))
        );

    private static IEnumerable<KeyValuePair<string, int>> Numbers() =>
        Enumerable.Range(0, 9_000).Select(static i => KeyValuePair.Create($"key{i}", i));

    private static SnapshotReader ReaderOf(object state, JsonSerializerOptions json) =>
        new(state, JsonContract.Harden(json).GetTypeInfo(state.GetType()), static _ => { });

    private static bool Passes(object state, byte[] json)
    {
        var check = new PieceCheck(state, ReaderOf(state, JsonSerializerOptions.Default), pieceBytes: 20, CancellationToken.None);
        check.Append(json);
        return check.Finish();
    }

    private static IEnumerable<int> FindUnnoticedDamage(object state, byte[] json) =>
        Enumerable.Range(0, json.Length).Where(i => Passes(state, [.. json[..i], (byte)(json[i] ^ 1), .. json[(i + 1)..]]));

    /// <returns>The result, and the most items that one write has made the check create.</returns>
    private static (bool IsVerified, int MostCreated) Check(object state, JsonSerializerOptions json, int writeBytes)
    {
        SnapshotReader reader = ReaderOf(state, json);
        var check = new PieceCheck(state, reader, PieceBytes, CancellationToken.None);
        int mostCreated = 0;
        foreach (byte[] bytes in JsonSerializer.SerializeToUtf8Bytes(state, reader.Type).Chunk(writeBytes))
        {
            Item.Created = 0;
            check.Append(bytes);
            mostCreated = Math.Max(mostCreated, Item.Created);
        }

        Item.Created = 0;
        return (check.Finish(), Math.Max(mostCreated, Item.Created));
    }

    internal sealed record Item(int Number)
    {
        [field: ThreadStatic]
        public static int Created { get; set; }

        public int Number { get; } = ++Created > 0 ? Number : 0;
    }

    [JsonDerivedType(typeof(Empty), "empty")]
    [JsonDerivedType(typeof(Filled), "filled")]
    internal abstract record Shape;

    internal sealed record Empty : Shape;

    internal sealed record Filled(Table<string, Item> First, [property: JsonPropertyName("é \"2\"")] Table<string, Item> Second) : Shape;

    /// <summary>Its constructor fails unless it gets the whole collection.</summary>
    internal sealed record Counted(Table<string, Item> Items, int Total)
    {
        public int Total { get; init; } = Total == Items.Count ? Total : throw new ArgumentException("The total is wrong.");
    }

    internal sealed record Filtered(ImmutableList<int> Numbers)
    {
        public ImmutableList<int> Numbers { get; init; } = Numbers.RemoveAll(static number => number < 0);
    }

    internal sealed record Copying(ImmutableArray<int> Numbers)
    {
        public ImmutableArray<int> Numbers { get; init; } = [.. Numbers.Order()];
    }

    [JsonSerializable(typeof(Holder<Shape>))]
    private sealed partial class ShapeJson : JsonSerializerContext;
}
