using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using NUnit.Framework;
using Raft.Core.StateMachine;
using Raft.Core.StateMachine.Shapes;

namespace NexaLoak.Tests.Node;

/// <summary>The members that are named at startup, because JSON reads them by the machine's time zone or culture.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class MachineDependenceTests
{
    private static readonly Type[] Dates =
    [
        typeof(DateTime),
        typeof(DateTime?),
        typeof(ImmutableArray<DateTime>),
        typeof(Table<DateTime, int>),
        typeof(Table<string, ImmutableList<DateTime?>>),
    ];

    private static readonly Type[] Sorted =
    [
        typeof(ImmutableSortedSet<string>),
        typeof(ImmutableSortedDictionary<string, int>),
        typeof(ImmutableSortedSet<(int, string)>),
        typeof(SortedDictionary<string, int>),
        typeof(Table<int, ImmutableSortedSet<string>>),
    ];

    [Test]
    public void A_date_is_named([ValueSource(nameof(Dates))] Type type, [Values] Place place) =>
        Assert.That(
            Find(typeof(Holder<>).MakeGenericType(type), place).Single(),
            Does.StartWith("Holder.Value uses DateTime").And.Contain("Replace it with DateTimeOffset").And.Contain("another time zone")
        );

    [Test]
    public void A_date_is_found_in_a_subtype() =>
        Assert.That(Find(typeof(Order), Place.Command).Single(), Does.StartWith("Meeting.StartsAt uses DateTime"));

    [Test]
    public void A_sorted_collection_of_text_is_named(
        [ValueSource(nameof(Sorted))] Type type,
        [Values(Place.State, Place.Command)] Place place
    ) =>
        Assert.That(
            Find(typeof(Holder<>).MakeGenericType(type), place).Single(),
            Does.StartWith("Holder.Value compares strings by culture").And.Contain("StringComparer.Ordinal")
        );

    [Test]
    public void An_address_as_a_key_is_named([Values(typeof(Table<Uri, int>), typeof(ImmutableHashSet<Uri>))] Type type) =>
        Assert.That(Find(type, Place.State).Single(), Does.StartWith("Holder.Value has keys of type Uri"));

    [Test]
    public void The_comparer_of_the_initial_state_counts_only_for_the_state()
    {
        var ordinal = new Holder<ImmutableSortedSet<string>>(ImmutableSortedSet.Create<string>(StringComparer.Ordinal));
        Assert.That(Find(ordinal, typeof(int), ordinal.GetType()), Is.Empty);
        Assert.That(Find(ordinal, ordinal.GetType(), typeof(int)), Has.Length.EqualTo(1));
    }

    [Test]
    public void A_comparer_of_a_culture_is_named()
    {
        var names = ImmutableHashSet.Create<string>(StringComparer.InvariantCultureIgnoreCase);
        Assert.That(Find(names, typeof(int), typeof(int)).Single(), Does.StartWith("State compares strings by culture"));
    }

    [Test]
    public void Other_members_are_not_named(
        [Values(
            typeof(Names),
            typeof(ImmutableSortedDictionary<long, string>),
            typeof(ImmutableDictionary<string, DateTimeOffset>),
            typeof((DateOnly, TimeOnly, TimeSpan, Uri, double, decimal, Version))
        )]
            Type type,
        [Values] Place place
    ) => Assert.That(Find(type, place), Is.Empty);

    private static string[] Find(Type type, Place place) =>
        Find(
            Activator.CreateInstance(typeof(Holder<>).MakeGenericType(place == Place.State ? type : typeof(int)), [null])!,
            place == Place.Command ? type : typeof(int),
            place == Place.Reply ? type : typeof(int)
        );

    private static string[] Find(object initial, Type command, Type reply) =>
        [
            .. MachineDependence
                .FindProblems(initial, JsonContract.Harden(JsonSerializerOptions.Default).GetTypeInfo(initial.GetType()), command, reply)
                .Select(static problem => $"{problem}"),
        ];

    internal enum Place
    {
        State,
        Command,
        Reply,
    }

    internal sealed record Holder<T>(T Value);

    [JsonDerivedType(typeof(Meeting), "meeting")]
    internal abstract record Order;

    internal sealed record Meeting(DateTime StartsAt) : Order;

    internal sealed record Names(ImmutableSortedSet<string> Taken, ImmutableSortedDictionary<string, int> Counts)
    {
        public ImmutableSortedSet<string> Taken { get; init; } = Taken.WithComparer(StringComparer.Ordinal);

        public ImmutableSortedDictionary<string, int> Counts { get; init; } = Counts.WithComparers(StringComparer.OrdinalIgnoreCase);
    }
}
