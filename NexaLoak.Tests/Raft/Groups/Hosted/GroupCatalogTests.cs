using NUnit.Framework;
using Raft.Core.Groups;
using Raft.Core.Groups.Catalog;
using Raft.Core.Log;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Groups.Hosted;

internal sealed class GroupCatalogTests
{
    private static readonly CatalogCommand Create = new(CatalogCommandKind.Create, "a", new GroupId(5))
    {
        Sender = new NodeId(1),
        Voters = [new(1), new(2), new(3)],
        MaxGroups = 2,
    };

    [Test]
    public void Late_commands_of_a_removed_group_do_not_affect_its_successor()
    {
        CatalogState state = CatalogState.Empty.Apply(Create, 1);
        GroupId first = state.Find("a")!.Id;
        CatalogCommand remove = Create with { Kind = CatalogCommandKind.Remove, Id = first };
        CatalogCommand deleted = remove with { Kind = CatalogCommandKind.Deleted };
        CatalogCommand activate = remove with { Kind = CatalogCommandKind.Activate };

        state = state.Apply(remove, 2).Apply(deleted, 3).Apply(deleted, 4).Apply(deleted with { Sender = new(9) }, 5).Apply(activate, 6);
        Assert.That(state.Find("a")!.Phase, Is.EqualTo(GroupPhase.Removing), "one voter is no majority");
        state = state.Apply(deleted with { Sender = new(2) }, 7).Apply(Create, 8);

        Assert.That(state.Find("a")!.Id, Is.Not.EqualTo(first));
        Assert.That(state.Removed, Is.EqualTo(new[] { first }));
        Assert.That(state.Apply(activate, 9).Apply(remove, 10).Apply(deleted, 11), Is.SameAs(state));
    }

    [Test]
    public void A_snapshot_holds_the_whole_catalog()
    {
        CatalogState state = CatalogState.Empty.Apply(Create, 1).Apply(Create with { Name = "é" }, 2) with { Removed = [new(7), new(3)] };
        using var content = new MemoryStream();
        CatalogCodec.Write(state, content);
        content.Position = 0;

        CatalogState read = CatalogCodec.Read(content);

        Assert.That(read.Groups.Values.Select(Describe), Is.EqualTo(state.Groups.Values.Select(Describe)));
        Assert.That(read.Removed, Is.EqualTo(state.Removed));
        Assert.That(() => CatalogCodec.Read(new MemoryStream(new byte[16])), Throws.TypeOf<InvalidDataException>());

        static string Describe(GroupRecord group) => $"{group.Name} {group.Id} {group.Phase} {string.Join(',', group.Nodes)}";
    }

    [Test]
    public void A_truncated_command_is_refused()
    {
        var catalog = new GroupCatalog();
        byte[] command = CatalogCodec.Encode(Create);

        Assert.That(Enumerable.Range(0, command.Length).Select(length => Apply(command[..length])), Is.All.Positive);
        Assert.That(catalog.State.Groups, Is.Empty);
        Assert.That(Apply(command), Is.Zero);
        Assert.That(catalog.State.Groups.Keys, Is.EqualTo(new[] { "a" }));

        int Apply(byte[] payload) => catalog.Apply(new Entry(1, 1, EntryType.Command, payload)).Length;
    }
}
