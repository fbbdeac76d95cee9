using System.Text;
using Google.Protobuf;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Bans;

/// <summary>Which spare address replaces a blocked one, when, and who learns of it.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class SpareAddressTests
{
    private const string Near = "10.0.0.77";
    private const string Far = "198.51.100.7";
    private const long Later = FleetBuilder.Time + 60_000;

    private readonly FleetState _state = new BannedFleet(servers: 3).State;

    private FleetData Fleet => _state.View.Fleet;

    [TestCase("n9", Near, "no server n9")]
    [TestCase("n1", "2001:db8::1", "not a public IPv4 address")]
    [TestCase("n1", "10.0.0.77/32", "not a public IPv4 address")]
    [TestCase("n1", "10.0.0.1", "n1 already has")]
    [TestCase("n1", "10.0.0.2", "n2 already has")]
    [TestCase("n1", Far, "n3 already has")]
    public void A_wrong_spare_is_refused(string server, string address, string reason)
    {
        Add("n3", Far);

        Assert.That(Add(server, address).Reason, Does.Contain(reason));
    }

    [Test]
    public void The_number_of_spares_is_limited() =>
        Assert.That(Enumerable.Range(1, 20).Count(host => Add("n1", $"192.0.2.{host}").Accepted), Is.EqualTo(SpareAddress.MaxPerServer));

    [TestCase(BlockCause.Address, "", Near, true)]
    [TestCase(BlockCause.Address, "no other server is available.", Near, true)]
    [TestCase(BlockCause.Address, Ban.NotConfirmedNow, Near, false)]
    [TestCase(BlockCause.Range, "", Far, true)]
    [TestCase(BlockCause.Range, "", Near, false)]
    [TestCase(BlockCause.Range, "no other server is available.", Near, true)]
    [TestCase(BlockCause.Freeze, "", Far, false)]
    [TestCase(BlockCause.ConnectionLimit, "", Far, false)]
    public void A_spare_is_used_only_where_it_can_help(BlockCause cause, string held, string spare, bool isUsed)
    {
        Add("n1", spare);
        Assert.That(Request(), Is.Null);

        BanState state = held.Length > 0 ? BanState.Held : BanState.Standing;
        _state.Send(
            new Command
            {
                DiagnoseBan = new JudgeBan
                {
                    Name = "n1",
                    State = state,
                    Cause = cause,
                    HeldBecause = held,
                },
            }
        );

        Assert.That(Request(), Is.EqualTo(isUsed ? spare : null));
    }

    [Test]
    public void Manual_bans_use_each_spare_once_and_the_farthest_first()
    {
        Add("n1", Near);
        Add("n1", "10.9.0.1");

        Assert.That((BanAndMove("n1"), BanAndMove("n1"), BanAndMove("n1")), Is.EqualTo(("10.9.0.1", Near, Near)));
        Assert.That(Fleet.Bans.MainAddressOf(Fleet.Nodes["n1"]), Is.EqualTo("10.0.0.1"));
        Assert.That(SpareAddressFindings.RecentMoves(Fleet, Later).Single().Text, Does.EndWith("has 0 left."));
        Assert.That(BanFindings.Of(Fleet, Later).Single().You, Does.Contain("'nexaloak servers address spare add NAME ADDRESS'"));
        Assert.That(Story.Of(Fleet, 3).Select(episode => episode.EndedUnixMs != 0), Is.EqualTo([false, true, true]));
    }

    [Test]
    public void A_spare_that_fails_is_reported_without_its_address_and_gives_way_to_the_next()
    {
        Add("n1", Near);
        Add("n1", Far);
        Confirm("n1");
        Assert.That((Request(), Request()), Is.EqualTo((Far, (string?)null)));

        Report("n1", Far, answers: false);

        Verdict finding = BanFindings.Of(Fleet, Later).Single(one => one.Level == VerdictLevel.NeedsYou);
        Assert.That(finding.Headline, Is.EqualTo("A spare address does not reach n1"));
        Assert.That(finding.Doing + finding.You, Does.Not.Contain(Far));
        Assert.That(Request(), Is.EqualTo(Near));
    }

    [Test]
    public void A_spare_that_failed_does_not_count_as_left()
    {
        Add("n1", Near);
        Add("n1", Far);
        Report("n1", Far, answers: false);

        BanAndMove("n1");

        Assert.That(SpareAddressFindings.RecentMoves(Fleet, Later).Single().Text, Does.EndWith("has 0 left."));
    }

    [Test]
    public void A_server_that_loses_its_spare_is_banned_again_until_the_spare_is_back([Values] bool wasSecond)
    {
        Add("n1", Near);
        if (wasSecond)
        {
            BanAndMove("n1");
            Add("n1", "10.9.0.1");
        }

        string spare = BanAndMove("n1");

        _state.Send(new Command { ClaimAddress = new ClaimAddress { Address = "10.0.0.1" } }, proposer: 1);
        Move("n1", "10.0.0.1");

        Assert.That(Fleet.Server(Fleet.Nodes["n1"]).OutOfServiceReason, Is.EqualTo(UnassignReason.Banned));
        Assert.That(BanFindings.Of(Fleet, Later).Select(one => one.Headline), Does.Contain("A spare address does not reach n1"));
        Assert.That(Request(), Is.Null);
        Report("n1", spare, answers: true);
        Assert.That(Request(), Is.EqualTo(spare));
    }

    [Test]
    public void The_operator_can_move_a_server_back_from_its_spare()
    {
        Add("n1", Near);
        BanAndMove("n1");

        _state.Send(
            new Command
            {
                RequestAddresses = new()
                {
                    Servers =
                    {
                        new ServerAddress { Name = "n1", Address = "10.0.0.1" },
                    },
                },
            }
        );
        Move("n1", "10.0.0.1");

        Assert.That(Fleet.Nodes["n1"].Address, Is.EqualTo("10.0.0.1"));
        Assert.That(BanFindings.Of(Fleet, Later), Is.Empty);
    }

    [Test]
    public void Servers_move_one_at_a_time_and_a_stuck_move_holds_up_nothing()
    {
        Add("n1", Near);
        Add("n2", Far);
        Confirm("n1");
        Confirm("n2");
        Request();

        Assert.That(SpareAddressPlanner.Next(Fleet, FleetBuilder.Time), Is.Null);
        Assert.That(Request(), Is.EqualTo(Far));
        Assert.That(BanFindings.Of(Fleet, Later).Select(one => one.Level), Is.All.EqualTo(VerdictLevel.Handled));
        Assert.That(
            BanFindings.Of(Fleet, Later + SpareAddressPlanner.LimitMs).Select(one => one.Level),
            Is.All.EqualTo(VerdictLevel.NeedsYou)
        );
        Assert.That(SpareAddressPlanner.Repairs(Fleet, Fleet.Nodes["n1"], Later + SpareAddressPlanner.LimitMs), Is.False);
    }

    [Test]
    public void An_exit_node_learns_only_its_own_spares_and_where_an_entry_server_connects_from()
    {
        _state.Send(new Command { SetVoters = new SetVoters { RaftIds = { 1 } } });
        Add("n2", "192.0.2.2");
        Add("n3", Near);
        Add("n3", Far);
        BanAndMove("n3");

        FleetData extract = Extract.For(Fleet with { Nodes = Fleet.Nodes.SetItem("n3", Fleet.Nodes["n3"] with { IsEntry = true }) }, "n2");

        string sent = Encoding.Latin1.GetString(FleetSnapshotCodec.Encode(new FleetView(1, extract)).ToByteArray());
        Assert.That(sent, Does.Contain("192.0.2.2").And.Not.Contain(Near));
        Assert.That(extract.Bans.MainAddressOf(extract.Nodes["n3"]), Is.EqualTo("10.0.0.3"));
    }

    [TestCase(1, "n1", "n1")]
    [TestCase(2, "n2", "n1")]
    [TestCase(3, "n1", "n3")]
    public void A_server_tests_its_own_spares_only_if_no_other_voter_can(int voters, string server, string tester)
    {
        _state.Send(new Command { SetVoters = new SetVoters { RaftIds = { Enumerable.Range(1, voters).Select(id => (ulong)id) } } });

        Assert.That(OutsideTester.Of(Fleet, Fleet.Nodes[server], leader: (ulong)voters)?.Name, Is.EqualTo(tester));
    }

    private CommandReply Add(string server, string address)
    {
        CommandReply reply = _state.Send(
            new Command
            {
                SetSpareAddress = new SetSpareAddress { Server = server, Address = address },
            }
        );
        Report(server, address, answers: true);
        return reply;
    }

    private void Report(string server, string address, bool answers) =>
        _state.Send(
            new Command
            {
                ReportSpareAddress = new ReportSpareAddress
                {
                    Server = server,
                    Address = address,
                    Answers = answers,
                },
            }
        );

    private void Confirm(string server) =>
        _state.Send(
            new Command
            {
                SettleBan = new SettleBan { Name = server, IsBanned = true },
            }
        );

    private string? Request() =>
        SpareAddressPlanner.Next(Fleet, Later) is { } request && _state.Send(request).Accepted
            ? request.RequestAddresses.Servers.Single().Address
            : null;

    private string BanAndMove(string server)
    {
        Confirm(server);
        if (Request() is { } address)
        {
            Move(server, address);
        }

        return Fleet.Nodes[server].Address;
    }

    private void Move(string server, string address)
    {
        var move = new ServerAddress { Name = server, Address = address };
        _state.Send(new Command { MoveServers = new MoveServers { Servers = { move } } });
        _state.Send(FleetBuilder.Judge((int)Fleet.Nodes[server].RaftId, NodeHealth.Healthy, ControlState.Reachable));
    }
}
