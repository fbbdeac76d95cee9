using System.Collections;
using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using NUnit.Framework;
using Raft.Core.Log;
using Raft.Core.StateMachine;
using Raft.Testing;

namespace NexaLoak.Tests.Node.Tables;

/// <summary>A table can replace an immutable dictionary in a running cluster.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed partial class TableTests
{
    private static readonly Table<string, decimal> Prices = Table<string, decimal>.Empty.Add("b", 1.0m).Add("a", 2);
    private static readonly ImmutableDictionary<string, decimal> Reference = Prices.ToImmutableDictionary();

    [Test]
    public void It_throws_what_an_immutable_dictionary_throws()
    {
        Check(() => Prices["c"], () => Reference["c"]);
        Check(() => Prices.Add("a", 3), () => Reference.Add("a", 3));
        Check(() => Prices.Clear().AddRange([new("a", 1), new("a", 2)]), () => Reference.Clear().AddRange([new("a", 1), new("a", 2)]));
        Check(() => Prices.AddRange([new("a", 1)]), () => Reference.AddRange([new("a", 1)]));
        Check(() => Prices[null!], () => Reference[null!]);
        Check(() => Prices.SetItem(null!, 1), () => Reference.SetItem(null!, 1));
        Check(() => Prices.Clear().Remove(null!), () => Reference.Clear().Remove(null!));
        Check(() => Prices.AddRange(null!), () => Reference.AddRange((IEnumerable<KeyValuePair<string, decimal>>)null!));
        Check(() => Prices.SetItems(null!), () => Reference.SetItems(null!));
        Check(() => Prices.RemoveRange(null!), () => Reference.RemoveRange(null!));
        Check(() => Prices.AddRange([new(null!, 1)]), () => Reference.AddRange([new(null!, 1)]));
        Check(() => Prices.Clear().SetItems([new(null!, 1)]), () => Reference.Clear().SetItems([new(null!, 1)]));
        Check(() => Prices.Add(null!, 1), () => Reference.Add(null!, 1));
        Check(() => Prices.ContainsKey(null!), () => Reference.ContainsKey(null!));
        Check(() => Prices.TryAdd("c", 1), () => Reference.TryAdd("c", 1));
        Assert.That(Prices.RemoveRange([null!, "a"]), Is.EquivalentTo(Reference.RemoveRange([null!, "a"])));

        static void Check(Func<object> table, Func<object> dictionary)
        {
            Exception expected = Assert.Catch(() => dictionary());
            Assert.That(() => table(), Throws.TypeOf(expected.GetType()).With.Message.EqualTo(expected.Message));
        }
    }

    [Test]
    public void Of_equal_keys_and_values_it_keeps_those_that_an_immutable_dictionary_keeps()
    {
        DateTimeOffset noon = DateTimeOffset.UnixEpoch.AddHours(12);
        KeyValuePair<DateTimeOffset, decimal>[] writes = [new(noon, 1.0m), new(noon.ToOffset(TimeSpan.FromHours(1)), 1.00m)];
        foreach (
            var pairs in (KeyValuePair<DateTimeOffset, decimal>[][])[writes, [.. writes, new(noon.ToOffset(TimeSpan.FromHours(2)), 2)]]
        )
        {
            string expected = JsonSerializer.Serialize(ImmutableDictionary<DateTimeOffset, decimal>.Empty.SetItems(pairs));
            var empty = Table<DateTimeOffset, decimal>.Empty;
            Assert.That(JsonSerializer.Serialize(empty.SetItems(pairs)), Is.EqualTo(expected));
            Assert.That(JsonSerializer.Serialize(empty.Add(noon, 1.0m).SetItems(pairs)), Is.EqualTo(expected));
        }
    }

    [Test]
    public void JSON_keeps_the_order_and_the_last_value_of_a_repeated_key()
    {
        var read = JsonSerializer.Deserialize<Table<string, int?>>("""{"z":1,"a":null,"z":2}""")!;
        Assert.That(JsonSerializer.Serialize(read.SetItem("m", 3)), Is.EqualTo("""{"z":2,"a":null,"m":3}"""));
        Assert.That(JsonSerializer.Serialize(read), Is.EqualTo("""{"z":2,"a":null}"""));
        Assert.That(JsonSerializer.Deserialize<Table<int, int>>("{}")!.SetItem(1, 2)[1], Is.EqualTo(2));
        Assert.Throws<JsonException>(() =>
            JsonSerializer.Deserialize<Table<string, int>>("""{"z":1,"z":2}""", JsonSerializerOptions.Strict)
        );
    }

    [Test]
    public void No_interface_changes_it([Values] bool isRead)
    {
        Table<string, decimal> table = isRead ? JsonSerializer.Deserialize<Table<string, decimal>>("""{"b":1.0,"a":2}""")! : Prices;
        (IDictionary<string, decimal> typed, IDictionary untyped) = (table, table);
        Action[] changes =
        [
            () => typed["a"] = 0,
            () => typed.Add("c", 0),
            () => typed.Add(new("c", 0)),
            () => typed.Remove("a"),
            () => typed.Remove(new KeyValuePair<string, decimal>("a", 2)),
            typed.Clear,
            () => untyped["a"] = 0m,
            () => untyped.Add("c", 0m),
            () => untyped.Remove("a"),
            untyped.Clear,
            ((IJsonOnDeserializing)table).OnDeserializing,
        ];
        Array.ForEach(changes, static change => Assert.Throws<NotSupportedException>(() => change()));
        Assert.That(
            (typed.IsReadOnly, untyped["a"], untyped["c"], typed.Contains(new("a", 2))),
            Is.EqualTo((true, 2m, (object?)null, true))
        );
        Assert.That(table.ToArray(), Is.EqualTo(typed.Keys.Zip(typed.Values, KeyValuePair.Create)).And.Length.EqualTo(2));
    }

    [Test]
    public void Keys_are_removed_while_they_are_enumerated()
    {
        Table<int, int> all = Table<int, int>.Empty.AddRange(Enumerable.Range(0, 5_000).Select(static i => KeyValuePair.Create(i, i)));
        Assert.That(all.RemoveRange(all.Keys.Where(static key => key % 1_000 != 0)).Values, Is.EqualTo([0, 1_000, 2_000, 3_000, 4_000]));
        Assert.That(all.RemoveRange(all.Keys).IsEmpty);
        Assert.That(all.Values.Sum(), Is.EqualTo(5_000 * 4_999 / 2));
    }

    [Test]
    public async Task Both_types_restore_each_others_snapshots_and_have_one_checksum(
        [Values("reflection", "generated", "populate")] string json
    )
    {
        JsonSerializerOptions options = json switch
        {
            "generated" => ShopJson.Default.Options,
            "populate" => new(JsonSerializerOptions.Default) { PreferredObjectCreationHandling = JsonObjectCreationHandling.Populate },
            _ => JsonSerializerOptions.Default,
        };
        (var shop, var old) = (new Shop(options), new OldShop());
        var random = new Random(1);
        for (int round = 0; round < 6; round++)
        {
            for (int i = 0; i < 2_000; i++)
            {
                var entry = new Entry(1, 1, EntryType.Command, Shop.NextCommand(random, keys: 2_000));
                Assert.That(shop.Apply(entry).Span.SequenceEqual(old.Apply(entry).Span));
            }

            Assert.That(await shop.ComputeChecksumAsync(default), Is.EqualTo(await old.ComputeChecksumAsync(default)));
            (ISnapshotStateMachine from, ISnapshotStateMachine to) =
                round % 2 == 0 ? (shop, old) : ((ISnapshotStateMachine)old, (ISnapshotStateMachine)shop);
            using var content = new MemoryStream();
            using IStateMachineSnapshot snapshot = from.Capture();
            snapshot.WriteTo(content, CancellationToken.None);
            content.Position = 0;
            to.Restore(content);
        }

        Assert.That(((IImmutableState)shop).CreateChecksums().IsMutable, Is.False);
    }

    /// <summary>The query does not sort, so the order must be the same after a restore and in another process.</summary>
    [Test]
    [Slow]
    public void It_passes_the_simulation_of_the_testing_package()
    {
        var simulation = new ClusterSimulation<Shop>(
            static _ => new(JsonSerializerOptions.Default),
            static random => Shop.NextCommand(random, keys: 20),
            static shop => JsonSerializer.Serialize(shop.State)
        )
        {
            Seeds = 3,
        };
        Assert.That(simulation.Run().Commands, Is.Positive);
    }

    internal sealed record Sale(string Shelf, int Item, int Count);

    internal sealed record Stock
    {
        public Table<string, Table<int, int>> Shelves { get; init; } = Table<string, Table<int, int>>.Empty;
    }

    internal sealed record OldStock(ImmutableDictionary<string, ImmutableDictionary<int, int>> Shelves);

    /// <summary>A count of 0 removes an item. A negative one fails after it has written, if the next item is missing.</summary>
    internal sealed class Shop(JsonSerializerOptions json) : JsonStateMachine<Stock, Sale, int>(new(), json)
    {
        public static byte[] NextCommand(Random random, int keys) =>
            JsonSerializer.SerializeToUtf8Bytes(new Sale($"shelf{random.Next(2)}", random.Next(keys), random.Next(-1, 5)));

        protected override bool AllowsException(Exception error) => error is KeyNotFoundException;

        protected override (Stock, int) Apply(Stock state, Sale command)
        {
            Table<int, int> items = state.Shelves.GetValueOrDefault(command.Shelf, Table<int, int>.Empty);
            items = command.Count == 0 ? items.Remove(command.Item) : items.SetItem(command.Item, command.Count);
            state = state with { Shelves = state.Shelves.SetItem(command.Shelf, items) };
            return (state, command.Count < 0 ? items[command.Item + 1] : items.Count);
        }
    }

    private sealed class OldShop() : JsonStateMachine<OldStock, Sale, int>(new([]))
    {
        protected override (OldStock, int) Apply(OldStock state, Sale command)
        {
            ImmutableDictionary<int, int> items = state.Shelves.GetValueOrDefault(command.Shelf, []);
            items = command.Count == 0 ? items.Remove(command.Item) : items.SetItem(command.Item, command.Count);
            return (new(state.Shelves.SetItem(command.Shelf, items)), command.Count < 0 ? items[command.Item + 1] : items.Count);
        }
    }

    [JsonSerializable(typeof(Stock))]
    [JsonSerializable(typeof(Sale))]
    private sealed partial class ShopJson : JsonSerializerContext;
}
