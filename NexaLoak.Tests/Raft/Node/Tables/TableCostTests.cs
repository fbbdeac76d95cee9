using System.Runtime.CompilerServices;
using NUnit.Framework;
using Raft.Core.StateMachine;

namespace NexaLoak.Tests.Node.Tables;

/// <summary>What a table retains and how much work it does, counted in objects and in calls of a key.</summary>
internal sealed class TableCostTests
{
    private const int Size = 4_000;

    [TestCase(Size, 2 * Size + 32, TestName = "A_kept_version_holds_about_one_table_of_history")]
    [TestCase(1, Size / 10, TestName = "A_kept_version_holds_few_values_of_a_busy_key")]
    public void A_kept_version_holds_a_bounded_history(int writtenKeys, int limit)
    {
        Table<int, object> kept = Filled(static i => i);
        (Table<int, object> newest, List<WeakReference> values) = Overwrite(kept, writtenKeys);
        GC.Collect();
        Assert.That(values.Count(static value => value.IsAlive), Is.InRange(writtenKeys, limit));
        Assert.That(kept.Values, Is.EqualTo(Enumerable.Range(0, Size)));
        GC.KeepAlive(newest);
    }

    [Test]
    public void The_newest_version_holds_no_history()
    {
        (Table<int, object> newest, List<WeakReference> values) = OverwriteNew();
        GC.Collect();
        Assert.That(values.Count(static value => value.IsAlive), Is.EqualTo(newest.Count));

        [MethodImpl(MethodImplOptions.NoInlining)]
        static (Table<int, object>, List<WeakReference>) OverwriteNew() => Overwrite(Filled(static i => i), Size);
    }

    [Test]
    public void An_old_version_is_read_in_constant_time()
    {
        var calls = new StrongBox<long>();
        Table<CountedKey, object> kept = Filled(i => new CountedKey(i, calls));
        _ = Enumerable.Range(0, Size - 1).Aggregate(kept, (table, i) => table.SetItem(new(i, calls), "new"));
        calls.Value = 0;
        Assert.That(Enumerable.Range(0, 10 * Size).All(i => kept[new(i % Size, calls)].Equals(i % Size)));
        Assert.That(calls.Value, Is.LessThan(10 * Size * 5));
    }

    /// <summary>A copy of the table would allocate about 100 kB, and undoing all earlier failures would grow without bound.</summary>
    [Test]
    public void Repeated_failed_commands_are_cheap()
    {
        Table<int, object> state = Filled(static i => i);
        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int i = 0; i < 5 * Size; i++)
        {
            state.SetItem(i, "lost").Remove(i % 7);
        }

        Assert.That((GC.GetAllocatedBytesForCurrentThread() - before) / (5 * Size), Is.LessThan(3_000));
        Assert.That(state.Values, Is.EqualTo(Enumerable.Range(0, Size)));
    }

    private static Table<TKey, object> Filled<TKey>(Func<int, TKey> key)
        where TKey : notnull =>
        Table<TKey, object>.Empty.AddRange(Enumerable.Range(0, Size).Select(i => KeyValuePair.Create(key(i), (object)i)));

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static (Table<int, object>, List<WeakReference>) Overwrite(Table<int, object> table, int keys)
    {
        List<WeakReference> values = [];
        for (int i = 0; i < 10 * Size; i++)
        {
            object value = new();
            values.Add(new(value));
            table = table.SetItem(i % keys, value);
        }

        return (table, values);
    }

    private sealed record CountedKey(int Number, StrongBox<long> Calls)
    {
        public bool Equals(CountedKey? other) => ++Calls.Value > 0 && Number == other?.Number;

        public override int GetHashCode() => ++Calls.Value > 0 ? Number : 0;
    }
}
