using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using NexaLoak.Tests.Node.Durable;
using NUnit.Framework;
using Raft.Core.Node;
using Raft.Core.StateMachine;
using Raft.Core.StateMachine.Members;
using Raft.Jepsen.Simulation.Nodes;

namespace NexaLoak.Tests.Node.Checksums;

/// <summary>An update must not change what the stored number of an enum means.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed partial class EnumUpdateTests
{
    private const string Moved = "member Frozen is 2 instead of 1";

    private enum Original
    {
        Open,
        Frozen,
        Latest = Frozen,
    }

    private enum Inserted
    {
        Open,
        Pending,
        Frozen,
    }

    private enum Appended
    {
        Open,
        Frozen,
        Pending,
        Latest = Pending,
    }

    private enum Renamed
    {
        Open,

        [JsonStringEnumMemberName("Frozen")]
        Locked,
    }

    [Flags]
    private enum Marks
    {
        Frozen = 1,
        Audited = 4,
        All = Frozen | Audited,
    }

    [Flags]
    private enum InsertedMarks
    {
        Pending = 1,
        Frozen = 2,
    }

    [Flags]
    private enum AppendedMarks : ulong
    {
        Frozen = 1,
        Audited = 4,
        Pending = 1UL << 63,
        All = Frozen | Audited | Pending,
    }

    [TestCase(typeof(Original?), typeof(Inserted?), "State")]
    [TestCase(typeof(Marks), typeof(InsertedMarks), "State")]
    [TestCase(typeof(ImmutableDictionary<Original, int>), typeof(ImmutableDictionary<Inserted, int>), "State.Keys")]
    [TestCase(typeof(ImmutableList<Account<Original>>), typeof(ImmutableList<Account<Inserted>>), "State.Status")]
    public void A_renumbered_member_is_named(Type before, Type after, string path)
    {
        Assert.That(Compare(before, after).Single(), Does.StartWith($"{path} uses").And.EndWith(Moved));
        Assert.That(Compare(after, before), Is.Not.Empty);
    }

    [TestCase(typeof(Original), typeof(Appended))]
    [TestCase(typeof(Original), typeof(Renamed))]
    [TestCase(typeof(Marks), typeof(AppendedMarks))]
    public void A_correct_update_and_its_rollback_pass(Type before, Type after) =>
        Assert.That(Compare(before, after).Concat(Compare(after, before)), Is.Empty);

    [Test]
    public void An_enum_that_is_stored_by_name_may_be_renumbered() =>
        Assert.That(Compare(typeof(Original), typeof(Inserted), ByName.Default.Options), Is.Empty);

    [Test]
    public void A_renamed_key_can_keep_its_stored_name() =>
        Assert.That(
            new JsonCommands<int, Dictionary<Renamed, int>>().Decode("""{"Frozen":1}"""u8.ToArray()),
            Does.ContainKey(Renamed.Locked)
        );

    [Test]
    public void Commands_are_covered_with_generated_metadata()
    {
        Assert.That(Of<NewOrder>().FindDifferences(Of<OldOrder>()).Single(), Does.StartWith("Command(set).Status").And.EndWith(Moved));

        static EnumNumbering Of<T>() => EnumNumbering.Of(JsonContract.Harden(Orders.Default.Options), typeof(int), typeof(T), typeof(int));
    }

    [Test]
    public void A_single_node_refuses_after_a_crash([Values] bool hasSnapshot, [Values(0, 1 << 20)] int padding)
    {
        using DurableCluster cluster = Running(1, padding);
        DurableHost host = cluster.Leader;
        cluster.Await(hasSnapshot ? host.Node.TakeSnapshotAsync() : Task.CompletedTask);
        Assert.That(Deploy<Inserted>(cluster, host, padding), Does.Contain("State.Status").And.Contain(Moved));
        Assert.That(Deploy<Inserted>(cluster, host, padding), Does.Contain(Moved));
        Assert.That(Deploy<Appended>(cluster, host, padding), Is.Null);
        Assert.That(Deploy<Renamed>(cluster, host, padding), Is.Null);
    }

    [Test]
    public void A_node_without_a_record_is_refused_by_the_others()
    {
        using DurableCluster cluster = Running(3, padding: 0);
        DurableHost late = cluster.Follower;
        late.Crash();
        late.Disk.Prepare(static storage =>
        {
            storage.WriteStateRecord([0]);
            return Task.CompletedTask;
        });
        cluster.Await(cluster.Leader.Node.ProposeAsync("1"u8.ToArray()).AsTask());
        Assert.That(Deploy<Inserted>(cluster, late), Does.Contain(Moved).And.Not.Contain("before the restart"));
        Assert.That(Deploy<Appended>(cluster, late), Is.Null);
    }

    [Test]
    public void An_accepted_numbering_replaces_the_recorded_one()
    {
        using DurableCluster cluster = Running(1, padding: 0);
        DurableHost host = cluster.Leader;
        DateTimeOffset until = NodeWorld.TimeOfDay(cluster.World.Now + NodeWorld.Second);
        host.Configure(options => options with { AcceptChangedStateUntil = until });
        Assert.That(Deploy<Inserted>(cluster, host), Is.Null);
        Assert.That(Deploy<Inserted>(cluster, host), Is.Null);
        Assert.That(Deploy<Original>(cluster, host), Does.Contain("Frozen is 1 instead of 2"));
    }

    private static IEnumerable<string> Compare(Type first, Type second, JsonSerializerOptions? json = null)
    {
        return Of(second).FindDifferences(Of(first));

        EnumNumbering Of(Type state) =>
            EnumNumbering.Of(JsonContract.Harden(json ?? JsonSerializerOptions.Default), state, typeof(int), typeof(int));
    }

    private static DurableCluster Running(int size, int padding)
    {
        var cluster = new DurableCluster(size);
        cluster.Hosts.ForEach(host => host.Substitute = _ => new Bank<Original>(padding));
        cluster.Start().Pass(seconds: 3);
        cluster.Await(cluster.Leader.Node.ProposeAsync("1"u8.ToArray()).AsTask());
        return cluster;
    }

    /// <summary>Returns why the node is not ready; <c>null</c> if it is.</summary>
    private static string? Deploy<T>(DurableCluster cluster, DurableHost host, int padding = 0)
        where T : struct
    {
        host.Crash();
        host.Substitute = _ => new Bank<T>(padding);
        host.Start();
        cluster.Pass(seconds: 4);
        return host.Node.Status.IsReady ? null : RaftHealth.Evaluate(host.Node.Status).Reason;
    }

    private sealed record Account<T>(T Status, string Padding);

    [JsonDerivedType(typeof(OldSet), "set")]
    private abstract record OldOrder;

    private sealed record OldSet(Original? Status) : OldOrder;

    [JsonDerivedType(typeof(NewSet), "set")]
    private abstract record NewOrder;

    private sealed record NewSet(Inserted? Status) : NewOrder;

    [JsonSerializable(typeof(OldOrder))]
    [JsonSerializable(typeof(NewOrder))]
    private sealed partial class Orders : JsonSerializerContext;

    [JsonSourceGenerationOptions(UseStringEnumConverter = true)]
    [JsonSerializable(typeof(Original))]
    [JsonSerializable(typeof(Inserted))]
    private sealed partial class ByName : JsonSerializerContext;

    private sealed class Bank<T>(int padding) : JsonStateMachine<Account<T>, T, int>(new(default, new('x', padding)))
        where T : struct
    {
        protected override (Account<T>, int) Apply(Account<T> state, T command) => (state with { Status = command }, 0);
    }
}
