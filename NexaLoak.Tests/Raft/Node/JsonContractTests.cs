using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using NUnit.Framework;
using Raft.Core.Log;
using Raft.Core.StateMachine;

namespace NexaLoak.Tests.Node;

/// <summary>A typed state survives a snapshot whole, or is refused. Both with reflection and with generated metadata.</summary>
[TestFixture(false)]
[TestFixture(true)]
internal sealed partial class JsonContractTests(bool isGenerated)
{
    private JsonSerializerOptions Json => isGenerated ? Generated.Default.Options : JsonSerializerOptions.Default;

    [Test]
    public void Tuples_fields_and_computed_members_survive_a_command_and_a_snapshot()
    {
        var machine = new Holder<Stock>(new((0, ""), null, new Amount(0)), Json);
        var stock = new Stock((8, "anna"), new(1, 2), new Amount(7));
        machine.Apply(new Entry(1, 1, EntryType.Command, machine.Commands.Encode(stock)));
        using MemoryStream snapshot = Save(machine);

        var restored = new Holder<Stock>(new((0, ""), null, new Amount(0)), Json);
        restored.Restore(snapshot);

        Assert.That(restored.State, Is.EqualTo(stock));
    }

    [Test]
    public void A_member_that_would_be_lost_is_named()
    {
        RequireRefusal(new PrivateInit(), "PrivateInit.Total");
        RequireRefusal(ImmutableList.Create(new PrivateInit()), "PrivateInit.Total");
        RequireRefusal(new PrivateField(1), "PrivateField.count");
        RequireRefusal(new Untyped(1), "Untyped.Value");
        RequireRefusal(ImmutableDictionary<string, object>.Empty, "Declare their type");
        RequireRefusal(ImmutableStack.Create(1), "reverses");

        void RequireRefusal<T>(T state, string text)
            where T : class =>
            Assert.That(() => new Holder<T>(state, Json), Throws.TypeOf<NotSupportedException>().With.Message.Contains(text));
    }

    [Test]
    public void One_error_names_every_member(
        [Values("Faulty.First", "Faulty.Second", "Faulty.Items", "Faulty.Set", "PrivateInit.Total", "PrivateField.count")] string member
    ) =>
        Assert.That(
            () => new Holder<Faulty>(new(1, 2, [], null, new(), new(1)), Json),
            Throws.TypeOf<NotSupportedException>().With.Message.Contains(member)
        );

    [Test]
    public void A_subclass_that_is_not_listed_fails_the_snapshot()
    {
        Assert.That(() => Save(new Holder<Animal>(new Cat(9), Json)).Length, Is.Positive);
        Assert.That(
            () => Save(new Holder<Animal>(new Dog("Rex"), Json)),
            Throws.TypeOf<NotSupportedException>().With.Message.Contains("Dog")
        );
        Assert.That(() => Save(new Holder<Cat>(new Lion(1), Json)), Throws.TypeOf<NotSupportedException>().With.Message.Contains("Lion"));
    }

    private static MemoryStream Save(ISnapshotStateMachine machine)
    {
        var content = new MemoryStream();
        using IStateMachineSnapshot snapshot = machine.Capture();
        snapshot.WriteTo(content, CancellationToken.None);
        content.Position = 0;
        return content;
    }

    internal readonly record struct Point(int X, int Y);

    internal sealed class Amount(int cents)
    {
        public int Cents => cents;

        public override bool Equals(object? obj) => obj is Amount other && other.Cents == cents;

        public override int GetHashCode() => cents;
    }

    internal sealed record Stock((int Count, string By) Last, Point? Shelf, Amount Price)
    {
        [JsonIgnore]
        public int Twice { get; } = 2 * Last.Count;

        public bool IsEmpty => Last.Count == 0;
    }

    internal sealed record PrivateInit
    {
        public long Total { get; private init; }
    }

    internal sealed class PrivateField(int count)
    {
        public bool IsEmpty => count == 0;
    }

    internal sealed record Untyped(object Value);

    internal sealed record Faulty(
        object First,
        object Second,
        ImmutableList<object> Items,
        IReadOnlySet<int>? Set,
        PrivateInit Init,
        PrivateField Field
    );

    [JsonDerivedType(typeof(Cat), "cat")]
    internal abstract record Animal;

    internal record Cat(int Lives) : Animal;

    internal sealed record Lion(int Pride) : Cat(1);

    internal sealed record Dog(string Name) : Animal;

    [JsonSerializable(typeof(Stock))]
    [JsonSerializable(typeof(ImmutableList<PrivateInit>))]
    [JsonSerializable(typeof(PrivateField))]
    [JsonSerializable(typeof(Untyped))]
    [JsonSerializable(typeof(ImmutableDictionary<string, object>))]
    [JsonSerializable(typeof(ImmutableStack<int>))]
    [JsonSerializable(typeof(Faulty))]
    [JsonSerializable(typeof(Animal))]
    [JsonSerializable(typeof(bool))]
    private sealed partial class Generated : JsonSerializerContext;

    private sealed class Holder<T>(T initial, JsonSerializerOptions json) : JsonStateMachine<T, T, bool>(initial, json)
        where T : class
    {
        protected override (T, bool) Apply(T state, T command) => (command, true);
    }
}
