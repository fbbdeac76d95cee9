using System.Collections.Immutable;
using System.Text.Json;
using NUnit.Framework;
using Raft.Core.StateMachine;

namespace NexaLoak.Tests.Node.Tables;

/// <summary>Compares tables with an <see cref="ImmutableDictionary{TKey, TValue}"/>, and their order with a list.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class TableModelTests
{
    private static IEnumerable<int> Seeds => Enumerable.Range(1, SeedCount.Of(200));

    /// <summary>The sizes lie around those at which a table's history, chunks and index change.</summary>
    [TestCaseSource(nameof(Seeds))]
    public void Old_versions_branches_and_failed_commands_match_the_model(int seed)
    {
        var random = new Random(seed);
        int keys = new[] { 3, 40, 700, 700, 6_000 }[seed % 5];
        List<Version> kept = [Version.Empty];
        Version current = Version.Empty.SetAll([.. Enumerable.Range(0, seed % 2 * keys).Select(key => Pair(key, key))]);
        for (int step = 0; step < 1_500 + keys; step++)
        {
            int choice = random.Next(1000);
            if (choice < 60)
            {
                // A failed command.
                Change(current, random, keys, writes: 1 + random.Next(choice == 0 ? 600 : 3)).CheckSome(random, keys);
            }
            else if (choice < 62)
            {
                current = kept[random.Next(kept.Count)];
            }
            else if (choice < 64)
            {
                current = current with { Table = Copy(current.Table) };
            }
            else if (choice < 64 + (10_000 / (keys + 500)))
            {
                kept.Add(current);
            }
            else
            {
                current = Change(current, random, keys, writes: 1);
            }

            current.CheckSome(random, keys);
            kept[random.Next(kept.Count)].CheckSome(random, keys);
        }

        kept.Append(current).ToList().ForEach(static version => version.CheckAll());

        static Table<Key, Value> Copy(Table<Key, Value> table) =>
            Table<Key, Value>.Empty.AddRange(
                JsonSerializer.Deserialize<KeyValuePair<Key, Value>[]>(JsonSerializer.Serialize(table.ToArray()))!
            );
    }

    /// <summary>Keys and values span several words, so that a torn copy would show.</summary>
    [Test]
    public async Task Readers_on_other_threads_see_their_own_version([Values(5, 3_000)] int keys, [Values] bool readersWrite)
    {
        Version published = Version.Empty;
        int reads = 0;
        using var stop = new CancellationTokenSource();
        Task[] readers =
        [
            .. Enumerable.Range(1, 2).Select(seed => Task.Factory.StartNew(() => Read(new(seed)), TaskCreationOptions.LongRunning)),
        ];
        var random = new Random(keys);
        for (int step = 0; (step < 20_000 || Volatile.Read(ref reads) < 2_000) && !readers.Any(static reader => reader.IsCompleted); step++)
        {
            Version next = Change(published, random, keys, writes: 1);
            Volatile.Write(ref published, step % 20 == 0 ? published : next);
        }

        await stop.CancelAsync();
        await Task.WhenAll(readers);
        published.CheckAll();

        void Read(Random own)
        {
            for (Version old = Version.Empty; !stop.IsCancellationRequested; Interlocked.Increment(ref reads))
            {
                Version seen = Volatile.Read(ref published);
                old = own.Next(200) == 0 ? seen : old;
                (readersWrite && own.Next(20) == 0 ? Change(seen, own, keys, writes: 2) : seen).CheckSome(own, keys);
                old.CheckSome(own, keys);
                if (own.Next(1 + (keys / 10)) == 0)
                {
                    (own.Next(2) == 0 ? seen : old).CheckAll();
                }
            }
        }
    }

    private static KeyValuePair<Key, Value> Pair(int key, long value) => new(new(key, Spelling: value), new(value, value, value));

    private static Version Change(Version version, Random random, int keys, int writes)
    {
        for (int i = 0; i < writes; i++)
        {
            // A few keys get half of the writes.
            KeyValuePair<Key, Value> pair = Pair(random.Next(random.Next(2) == 0 ? keys : 3), random.Next(4));
            version = random.Next(10) switch
            {
                < 2 => version.Remove(pair.Key),
                2 when version.Order.Count > 0 => version.Remove(version.Table.Keys.First()),
                3 => version.SetAll([pair, Pair(random.Next(keys), 5)]),
                _ => version.Set(pair),
            };
        }

        return version;
    }

    /// <summary>Two keys share each hash code, and equal keys can differ.</summary>
    private readonly record struct Key(int Number, long Spelling)
    {
        public bool Equals(Key other) => Number == other.Number;

        public override int GetHashCode() => Number / 2;
    }

    private readonly record struct Value(long First, long Second, long Third);

    /// <param name="Table">What is tested.</param>
    /// <param name="Model">What it must contain.</param>
    /// <param name="Order">When each key was added.</param>
    /// <param name="Writes">The time for the next key.</param>
    private sealed record Version(
        Table<Key, Value> Table,
        ImmutableDictionary<Key, Value> Model,
        ImmutableDictionary<int, int> Order,
        int Writes
    )
    {
        public static Version Empty { get; } = new(Table<Key, Value>.Empty, [], [], 0);

        public Version Set(KeyValuePair<Key, Value> pair) => SetInModel(pair) with { Table = Table.SetItem(pair.Key, pair.Value) };

        public Version SetAll(KeyValuePair<Key, Value>[] pairs) =>
            pairs.Aggregate(this, static (version, pair) => version.SetInModel(pair)) with
            {
                Table = Table.SetItems(pairs),
            };

        public Version Remove(Key key) => new(Table.Remove(key), Model.Remove(key), Order.Remove(key.Number), Writes);

        public void CheckSome(Random random, int keys)
        {
            foreach (Key key in (Key[])[new(random.Next(3), 0), new(random.Next(keys), 0)])
            {
                var actual = (Table.Count, Table.TryGetValue(key, out Value value), value);
                var expected = (Model.Count, Model.TryGetValue(key, out value), value);
                if (actual != expected)
                {
                    throw new InvalidOperationException($"{key} gives {actual} instead of {expected}.");
                }
            }
        }

        public void CheckAll()
        {
            var expected = Model.OrderBy(pair => Order[pair.Key.Number]).Select(Describe);
            if (!Table.Select(Describe).SequenceEqual(expected))
            {
                throw new InvalidOperationException($"The table has {string.Join(' ', Table)} instead of {string.Join(' ', expected)}.");
            }

            static (int, long, Value) Describe(KeyValuePair<Key, Value> pair) => (pair.Key.Number, pair.Key.Spelling, pair.Value);
        }

        private Version SetInModel(KeyValuePair<Key, Value> pair) =>
            new(
                Table,
                Model.SetItem(pair.Key, pair.Value),
                Model.ContainsKey(pair.Key) ? Order : Order.Add(pair.Key.Number, Writes),
                Writes + 1
            );
    }
}
