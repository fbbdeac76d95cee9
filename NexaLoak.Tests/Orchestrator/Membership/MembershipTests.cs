using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Membership;

/// <summary>Who comes into the fleet, and how he leaves it.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class MembershipTests
{
    private const long Minute = 60_000;

    private static readonly ByteString Secret = ByteString.CopyFrom(new byte[32]);

    [Test]
    public void A_token_makes_one_server_whoever_shows_it_and_however_often()
    {
        FleetState state = Founded();
        state.Send(Offer());

        CommandReply[] first = [state.Send(Join("a", 11)), state.Send(Join("a", 11))];
        CommandReply[] others = [.. Enumerable.Range(12, 19).Select(number => state.Send(Join($"key {number}", number)))];

        Assert.That(first, Has.All.Property(nameof(CommandReply.Accepted)).True);
        Assert.That(others, Has.All.Property(nameof(CommandReply.Reason)).Contains("from 10.0.0.11"));
        FleetNode joined = state.View.Fleet.Nodes["n4"];
        Assert.That(state.View.Fleet.Nodes, Has.Count.EqualTo(4));
        Assert.That((joined.RaftId, joined.Address, joined.ServicePort, joined.RaftAddress), Is.EqualTo((4UL, "10.0.0.11", 443, "10.0.0.11:7400")));
    }

    [Test]
    public void Each_reason_for_which_a_server_is_not_let_in_has_words_of_its_own()
    {
        FleetState state = Founded();
        Assert.That(state.Send(Join("a", 11)).Reason, Does.Contain("join token is unknown"));
        state.Send(Offer(name: "exit"));
        Assert.That(state.Send(Join("a", 2)).Reason, Does.Contain("10.0.0.2 is the address of n2"));
        Command late = Join("a", 11);
        Assert.That(SendAt(state, late, FleetBuilder.Time + (90 * Minute)).Reason,
            Does.Contain("expired at").And.Contain("the fleet's time is"));
        Assert.That(state.Send(Join("a", 11)).Accepted, Is.True);
        Assert.That(state.View.Fleet.Nodes.Keys, Has.Member("exit"));
        Assert.That(state.Send(Offer(name: "exit")).Reason, Does.Contain("already has a server exit"));
    }

    [Test]
    public void Somebody_who_shows_a_used_token_is_remembered_with_his_address()
    {
        FleetState state = Founded();
        state.Send(Offer());
        state.Send(Join("a", 11));
        Assert.That(state.Send(new Command { ContestOffer = new ContestOffer { SecretHash = Secret, Address = "10.0.0.12" } }).Accepted, Is.True);
        Assert.That(state.View.Fleet.Membership.Offers.Values.Single().ContestedFrom, Is.EqualTo("10.0.0.12"));
    }

    [Test]
    public void A_removed_server_is_forgotten_with_all_that_it_said_and_its_id_is_never_given_again()
    {
        FleetState state = Founded();
        state.Send(Offer());
        state.Send(Join("a", 11));
        state.Send(new Command { AdmitNodes = new AdmitNodes { Admissions = { new AdmissionRecord { Node = "n4", Certificate = "c", Revocation = "revocation of n4" } } } });
        state.Send(Relay("n4", new ReportServices { Observations = { new ServiceObservation { Target = "n1", IsUp = true, SinceUnixMs = 7 } } }));
        Assert.That(state.View.Fleet.Reports.Keys.Select(key => key.Observer), Has.Member("n4"));

        Assert.That(state.Send(new Command { ForgetNode = new ForgetNode { Name = "n4" } }).Accepted, Is.False, "nobody has removed it");
        state.Send(new Command { RemoveNode = new RemoveNode { Name = "n4", DueUnixMs = FleetBuilder.Time } });
        Assert.That(state.Send(new Command { ForgetNode = new ForgetNode { Name = "n4" } }).Accepted, Is.True);

        FleetData fleet = state.View.Fleet;
        Assert.That(fleet.Nodes.Keys, Is.EqualTo(new[] { "n1", "n2", "n3" }));
        Assert.That(fleet.Reports.Keys.Select(key => key.Observer), Has.No.Member("n4"));
        Assert.That(fleet.Membership.Revocations, Is.EqualTo(new[] { "revocation of n4" }));
        Assert.That(state.Send(Join("a", 11)).Accepted, Is.False, "its token is used up");
        SendAt(state, Offer(secret: 1), FleetBuilder.Time);
        Assert.That(state.Send(Join("b", 12, secret: 1)).Accepted, Is.True);
        Assert.That(state.View.Fleet.Nodes["n5"].RaftId, Is.EqualTo(5));
    }

    [Test]
    public void A_server_that_does_not_vote_speaks_about_itself_only()
    {
        FleetState state = Founded();
        state.Send(Offer());
        state.Send(Join("a", 11));
        FleetNode n1 = state.View.Fleet.Nodes["n1"];

        Assert.That(state.Send(Relay("n1", new DescribeNode { Key = ByteString.CopyFromUtf8("a") })).Accepted, Is.False, "n1 votes");
        Assert.That(state.Send(Relay("n4", new DescribeNode { Key = ByteString.CopyFromUtf8("of n1") })).Accepted, Is.False, "another's key");
        Assert.That(state.Send(Relay("n4", new DescribeNode { Key = ByteString.CopyFromUtf8("a"), Country = "nl" })).Accepted, Is.True);

        Assert.That(state.View.Fleet.Nodes["n1"], Is.EqualTo(n1));
        Assert.That(state.View.Fleet.Nodes["n4"].Profile.Country, Is.EqualTo("nl"));
    }

    [Test]
    public void A_server_that_does_not_vote_can_plant_nothing_among_the_revocations()
    {
        FleetState state = Founded();
        state.Send(Offer());
        state.Send(Join("a", 11));
        Assert.That(state.Send(Relay("n4", new DescribeNode { Key = ByteString.CopyFromUtf8("a"), Revocation = "-----BEGIN X509 CRL-----" })).Accepted, Is.False);
        state.Send(new Command { RemoveNode = new RemoveNode { Name = "n4", DueUnixMs = 1, IsSeized = true } });
        Assert.That(state.View.Fleet.Membership.Revocations, Is.Empty);
    }

    [Test]
    public void A_server_that_has_lost_its_vote_may_have_it_again_and_its_certificate_is_revoked_when_it_is_removed()
    {
        FleetState state = Founded();
        state.Send(new Command { DescribeNode = new DescribeNode { Key = ByteString.CopyFromUtf8("c"), Certificate = "certificate", Revocation = "revocation of n3" } }, 3);
        state.Send(new Command { SetVoters = new SetVoters { RaftIds = { 1, 2 } } });
        Assert.That(state.Send(Relay("n3", new DescribeNode { Key = ByteString.CopyFromUtf8("c") })).Accepted, Is.True);
        Assert.That(state.View.Fleet.Membership.Admissions["n3"].Certificate, Is.EqualTo("certificate"));

        state.Send(new Command { RemoveNode = new RemoveNode { Name = "n3", DueUnixMs = 1 } });
        state.Send(new Command { ForgetNode = new ForgetNode { Name = "n3" } });
        Assert.That(state.View.Fleet.Membership.Revocations, Is.EqualTo(new[] { "revocation of n3" }));
    }

    [Test]
    public void A_registration_that_arrives_after_the_removal_does_not_bring_the_server_back([Values] bool isSeized)
    {
        FleetState state = Founded();
        state.Send(new Command { RemoveNode = new RemoveNode { Name = "n3", DueUnixMs = 1, IsSeized = isSeized } });
        state.Send(new Command { SetVoters = new SetVoters { RaftIds = { 1, 2 } } });
        Assert.That(state.Send(new Command { ForgetNode = new ForgetNode { Name = "n3" } }).Accepted, Is.True);

        Assert.That(state.Send(FleetBuilder.Register(3), 3).Reason, Does.Contain("was removed from the fleet"));
        Assert.That(state.View.Fleet.Nodes.Keys, Has.No.Member("n3"));
    }

    [Test]
    public void The_last_voter_stays()
    {
        FleetState state = Founded();
        state.Send(new Command { SetVoters = new SetVoters { RaftIds = { 1 } } });
        Assert.That(state.Send(new Command { RemoveNode = new RemoveNode { Name = "n1", DueUnixMs = 1 } }).Reason,
            Does.Contain("the only voter"));
    }

    [Test]
    public void Before_a_leader_has_told_who_votes_nobody_passes_for_a_voter_that_takes_others_in()
    {
        var state = new FleetState();
        state.Send(FleetBuilder.Agree());
        state.Send(FleetBuilder.Register(1));
        state.Send(new Command { DescribeNode = new DescribeNode { Key = ByteString.CopyFromUtf8("a"), FleetAddress = "10.0.0.1:7401" } });
        Assert.That(state.View.Fleet.ReachableVoters, Is.Empty);

        state.Send(new Command { SetVoters = new SetVoters { RaftIds = { 1 } } });
        Assert.That(state.View.Fleet.ReachableVoters.Select(node => node.Name), Is.EqualTo(new[] { "n1" }));
    }

    internal static FleetState Founded()
    {
        var state = new FleetState();
        state.Send(FleetBuilder.Agree());
        for (int node = 1; node <= 3; node++)
        {
            state.Send(FleetBuilder.Register(node), (ulong)node);
        }

        state.Send(new Command { SetVoters = new SetVoters { RaftIds = { 1, 2, 3 } } });
        return state;
    }

    internal static Command Offer(string name = "", int secret = 0) => new()
    {
        OfferJoin = new OfferJoin { SecretHash = Hash(secret), Name = name, ExpiresUnixMs = FleetBuilder.Time + (60 * Minute) },
    };

    internal static Command Join(string key, int number, int secret = 0) => new()
    {
        JoinFleet = new JoinFleet { SecretHash = Hash(secret), Key = ByteString.CopyFromUtf8(key), Address = FleetBuilder.Address(number), ServicePort = 443, RaftPort = 7400 },
    };

    private static ByteString Hash(int secret) => ByteString.CopyFrom([.. Secret.Take(31), (byte)secret]);

    private static Command Relay(string node, ReportServices report) => new() { RelayReport = new RelayReport { Node = node, Services = report } };

    private static Command Relay(string node, DescribeNode description) => new() { RelayReport = new RelayReport { Node = node, Description = description } };

    private static CommandReply SendAt(FleetState state, Command command, long time)
    {
        (command.Proposer, command.Term, command.TimeUnixMs) = (1, 1, time);
        return CommandReply.Parser.ParseFrom(
            state.Apply(new Raft.Core.Log.Entry(1, state.View.AppliedIndex + 1, Raft.Core.Log.EntryType.Command, command.ToByteArray())).Span);
    }
}
