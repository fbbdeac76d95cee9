using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>What the fleet makes of documents.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class VpnDocumentTests
{
    private readonly FleetState _state = new();

    [SetUp]
    public void Agree()
    {
        _state.Send(FleetBuilder.Register(1));
        _state.Send(new Command { AgreeOnKinds = new AgreeOnKinds { Kinds = { (uint)Command.KindOneofCase.SetVpnConfiguration } } });
    }

    [Test]
    public void A_document_takes_the_place_of_the_last_as_a_whole()
    {
        Assert.That(Set("one", replaces: 0).Accepted, Is.True);
        Assert.That(Set("two", replaces: 1).Accepted, Is.True);

        var expected = new VpnDocument { Version = 2, Text = "two", Author = "alice", Node = "n1", SetUnixMs = FleetBuilder.Time };
        Assert.That(_state.View.Fleet.Vpn, Is.EqualTo(expected));
        Assert.That(VpnDocument.From(expected.ToRecord()), Is.EqualTo(expected));
    }

    [Test]
    public void The_same_document_again_changes_nothing()
    {
        Set("one", replaces: 0);
        VpnDocument before = _state.View.Fleet.Vpn;

        Assert.That(Set("one", replaces: 0).Accepted, Is.True, "a command that was sent twice");
        Assert.That(_state.View.Fleet.Vpn, Is.SameAs(before));
    }

    [Test]
    public void A_document_that_arrives_after_a_newer_one_is_refused()
    {
        Set("one", replaces: 0);
        Set("two", replaces: 1);

        Assert.That(Set("one", replaces: 0).Reason, Does.Contain("the fleet has version 2"));
        Assert.That(_state.View.Fleet.Vpn.Text, Is.EqualTo("two"));
    }

    [Test]
    public void Size_is_bounded_in_bytes()
    {
        const int Bytes = 2;
        string largest = new('ж', VpnDocument.MaxBytes / Bytes);

        Assert.That(Set(largest + "x", replaces: 0).Accepted, Is.False);
        Assert.That(Set("", replaces: 0).Accepted, Is.False);
        Assert.That(Set(largest, replaces: 0).Accepted, Is.True);
    }

    private CommandReply Set(string document, ulong replaces) =>
        _state.Send(new Command { SetVpnConfiguration = new SetVpnConfiguration { Document = document, Replaces = replaces, Author = "alice" } });
}
