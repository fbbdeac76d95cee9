using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Access;

/// <summary>What the fleet remembers of those who change it.</summary>
public sealed class AccessStateTests
{
    [Test]
    public void A_change_is_carried_out_once_however_often_it_is_sent_and_is_noted_down_with_its_author()
    {
        FleetState state = Create();
        Command drain = Drain("alice", "servers/n1/drain", id: 1);
        Assert.That(state.Send(drain.Clone()).Accepted, Is.True);
        Assert.That(state.Send(Drain("bob", "servers/n1/undrain", id: 2, isOver: true)).Accepted, Is.True);

        Assert.That(state.Send(drain).Accepted, Is.True, "its answer had got lost");

        Assert.That(state.View.Fleet.Nodes["n1"].DrainedUnixMs, Is.Zero, "bob's wish came later");
        Assert.That(state.View.Fleet.Access.Audit.Select(entry => $"{entry.Number} {entry.Author} {entry.Action}"), Is.EqualTo(new[] { "1 alice servers/n1/drain", "2 bob servers/n1/undrain" }));
    }

    [Test]
    public void Whatever_is_refused_or_done_by_the_fleet_itself_is_not_noted_down()
    {
        FleetState state = Create();
        Assert.That(state.Send(Drain("alice", "servers/zz/drain", id: 1, name: "zz")).Accepted, Is.False);
        state.Send(FleetBuilder.Judge(1, NodeHealth.Healthy, ControlState.Reachable));
        Assert.That(state.View.Fleet.Access.Audited, Is.Zero);
    }

    [Test]
    public void Only_the_newest_changes_are_kept()
    {
        FleetState state = Create();
        for (int i = 0; i < FleetLimits.AuditEntries + 3; i++)
        {
            state.Send(Drain("alice", $"change {i}", id: i, isOver: i % 2 == 0));
        }

        Assert.That(state.View.Fleet.Access.Audit, Has.Count.EqualTo(FleetLimits.AuditEntries));
        Assert.That(state.View.Fleet.Access.Audit[0].Action, Is.EqualTo("change 3"));
    }

    private static FleetState Create()
    {
        var state = new FleetState();
        state.Send(FleetBuilder.Agree());
        state.Send(FleetBuilder.Register(1));
        return state;
    }

    private static Command Drain(string author, string action, int id, bool isOver = false, string name = "n1") => new()
    {
        Author = author, Action = action, RequestId = ByteString.CopyFrom(BitConverter.GetBytes(id)), DrainNode = new DrainNode { Name = name, IsOver = isOver },
    };
}
