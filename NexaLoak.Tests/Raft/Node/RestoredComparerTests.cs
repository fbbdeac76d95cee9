using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using NUnit.Framework;
using Raft.Core.Log;
using Raft.Core.StateMachine;
using Raft.Core.StateMachine.Shapes;

namespace NexaLoak.Tests.Node;

/// <summary>JSON stores neither comparers nor invalid text, and that must not stop snapshots.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed partial class RestoredComparerTests
{
    private static readonly StringComparer AnyCase = StringComparer.OrdinalIgnoreCase;
    private static readonly ImmutableDictionary<string, int> Empty = ImmutableDictionary.Create<string, int>(AnyCase);
    private static readonly ImmutableDictionary<string, int> Pairs = Enumerable
        .Range(0, 3000)
        .ToImmutableDictionary(static i => $"Key{i}", AnyCase);

    [Test]
    public void Dictionaries_keep_their_comparers()
    {
        Check(Pairs);
        Check(Pairs.ToImmutableSortedDictionary(AnyCase));
        Check<IReadOnlyDictionary<string, int>>(Pairs);
        Check<IImmutableDictionary<string, int>>(Pairs);
        Check(Pairs.ToDictionary(AnyCase));
        Check(new SortedDictionary<string, int>(Pairs, AnyCase));
        Check(new SortedList<string, int>(Pairs, AnyCase));
        Check(new OrderedDictionary<string, int>(Pairs, AnyCase));
        Check(new ConcurrentDictionary<string, int>(Pairs, AnyCase));

        static void Check<T>(T pairs)
            where T : class, IReadOnlyDictionary<string, int> =>
            Assert.That((Copy(pairs)["KEY7"], Copy(new Box<T>(pairs)).Value["KEY7"]), Is.EqualTo((7, 7)));
    }

    [Test]
    public void Sets_keep_their_comparers()
    {
        Assert.That(Copy(ImmutableHashSet.Create(AnyCase, "a")).KeyComparer, Is.SameAs(AnyCase));
        Assert.That(Copy(new HashSet<string>(["a"], AnyCase)).Comparer, Is.SameAs(AnyCase));
        Assert.That(Copy(new SortedSet<string>(["a", "B"], AnyCase)).Min, Is.EqualTo("a"));
    }

    [Test]
    public void Numbers_and_records_keep_their_order()
    {
        var numbers = ImmutableSortedDictionary.Create<int, int>(Comparer<int>.Create(static (a, b) => b - a));
        var records = ImmutableSortedSet.Create<Box<int>>(Comparer<Box<int>>.Create(static (a, b) => b.Value - a.Value));
        Assert.That(Copy(numbers.Add(1, 1).Add(2, 2)).Keys, Is.EqualTo([2, 1]));
        Assert.That(Copy(records.Add(new(1)).Add(new(2))).Select(static box => box.Value), Is.EqualTo([2, 1]));
    }

    [Test]
    public void Each_member_gets_its_own_comparer([Values] bool isGenerated)
    {
        ImmutableDictionary<string, int> tokens = ImmutableDictionary<string, int>.Empty;
        var machine = new Machine<Accounts>(
            new(Empty, tokens) { Old = new(Empty) },
            new(Pairs, tokens.Add("a", 1)) { Old = new(null) },
            isGenerated ? AccountsJson.Default.Options : null
        );
        List<string> warnings = Observe(machine);
        Accounts restored = RoundTrip(machine);
        Assert.That((restored.Names["KEY7"], restored.Tokens.ContainsKey("A"), restored.Old!.Value is null), Is.EqualTo((7, false, true)));
        Assert.That(warnings, Is.Empty);
    }

    [Test]
    public void A_comparer_that_cannot_be_kept_is_named_once_and_the_snapshot_succeeds()
    {
        Check(ImmutableDictionary<string, int>.Empty, Pairs);
        Check(Empty, Pairs.WithComparers(null));
        Check(ImmutableSortedSet<string>.Empty, ImmutableSortedSet.Create(AnyCase, "a", "B"), sortsByCulture: true);
        Check([], ImmutableList.Create(Pairs));
        Check<IReadOnlyDictionary<string, int>>(Empty.ToFrozenDictionary(AnyCase), Pairs.ToFrozenDictionary(AnyCase));

        static void Check<T>(T initial, T next, bool sortsByCulture = false)
        {
            var machine = new Machine<Box<T>>(new(initial), new(next));
            List<string> warnings = Observe(machine);
            Assert.That(
                warnings.RemoveAll(static text => text.Contains("compares strings by culture")),
                Is.EqualTo(sortsByCulture ? 1 : 0)
            );
            RoundTrip(machine);
            RoundTrip(machine);
            Assert.That(warnings.Single(), Does.StartWith("Box.Value is restored with another comparer"));
        }
    }

    [Test]
    public void Keys_that_were_added_without_the_comparer_are_not_merged()
    {
        Check(Empty, """{"a":1,"A":1}""");
        Check(Empty.ToDictionary(AnyCase), """{"a":1,"A":2}""");
        Check(ImmutableHashSet.Create<string>(AnyCase), """["a","A"]""");
        Check(ImmutableSortedSet.Create<string>(AnyCase), """["a","A"]""");
        Check(new HashSet<string>(AnyCase), """["a","A"]""");

        static void Check<T>(T initial, string json)
            where T : class
        {
            var machine = new Machine<T>(initial, initial);
            List<string> warnings = Observe(machine);
            machine.Restore(new MemoryStream(System.Text.Encoding.UTF8.GetBytes(json)));
            Assert.That(((System.Collections.IEnumerable)machine.State).Cast<object>().Count(), Is.EqualTo(2));
            Assert.That(warnings, Has.One.StartWith("State is restored without its comparer"));
        }
    }

    [Test]
    public void Half_of_a_surrogate_pair_is_named_once_and_the_snapshot_succeeds()
    {
        const string Whole = "hi\U0001F600";
        Check(Whole + '\uFFFD', Whole[..3]);
        Check<char?>('a', Whole[3]);
        Check([], ImmutableList.Create(Whole[3..]));
        Check(Empty, Empty.Add(Whole[..3], 1));

        static void Check<T>(T valid, T cut)
        {
            var machine = new Machine<Box<T>>(new(valid), new(cut));
            List<string> warnings = Observe(machine);
            Assert.That(warnings, Is.Empty);
            RoundTrip(machine);
            RoundTrip(machine);
            Assert.That(warnings.Single(), Does.StartWith("Box.Value has half of a surrogate pair"));
        }
    }

    [Test]
    public void A_snapshot_does_not_merge_keys_that_differ_in_half_of_a_surrogate_pair() =>
        Assert.That(() => Copy(Empty.Add("\uD83D", 1).Add("\uD83E", 2)), Throws.TypeOf<NotSupportedException>());

    private static T Copy<T>(T state)
        where T : class => RoundTrip(new Machine<T>(state, state));

    private static T RoundTrip<T>(Machine<T> machine)
        where T : class
    {
        machine.Apply(new Entry(1, 1, EntryType.Command, machine.Commands.Encode(0)));
        using var content = new MemoryStream();
        using IStateMachineSnapshot snapshot = machine.Capture();
        snapshot.WriteTo(content, CancellationToken.None);
        content.Position = 0;
        machine.Restore(content);
        return machine.State;
    }

    private static List<string> Observe(IObservedStateMachine machine)
    {
        List<string> warnings = [];
        machine.Attach(new Observer(warnings));
        return warnings;
    }

    private sealed record Box<T>(T Value);

    private sealed record Accounts(ImmutableDictionary<string, int> Names, ImmutableDictionary<string, int> Tokens)
    {
        public Box<ImmutableDictionary<string, int>?>? Old { get; init; }
    }

    [JsonSerializable(typeof(Accounts))]
    private sealed partial class AccountsJson : JsonSerializerContext;

    private sealed class Machine<T>(T initial, T next, JsonSerializerOptions? json = null)
        : JsonStateMachine<T, int, int>(initial, json ?? JsonSerializerOptions.Default)
        where T : class
    {
        protected override (T, int) Apply(T state, int command) => (next, 0);
    }

    private sealed class Observer(List<string> warnings) : IStateMachineObserver
    {
        public void OnProblem(ShapeProblem problem) => warnings.Add($"{problem}");

        public void OnApplied(ulong index, Exception? failure) => Assert.That(failure, Is.Null);

        public Exception? FindWaitError() => null;
    }
}
