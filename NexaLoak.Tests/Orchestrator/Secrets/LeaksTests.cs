using Google.Protobuf;
using NexaLoak.Orchestrator.Features.ControlChannel.Voter;
using NexaLoak.Orchestrator.Features.Secrets;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Secrets.Exposure;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Vpn.Keys;
using NexaLoak.Tests.Orchestrator.Vpn.Rollouts;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Secrets;

/// <summary>What the status names after a seizure. n1 to n3 vote, n4 is an exit node, and secrets are stored in clear.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class LeaksTests
{
    private const string Users = "UUIDs and subscription tokens";

    private FleetData _fleet = Create(FleetBuilder.Agree());
    private long _now = FleetBuilder.Time;

    private string Status =>
        string.Join('\n', SeizureFindings.Of(_fleet, RolloutLog.LeaderView with { NowUnixMs = _now }).Select(one => one.Headline));

    [Test]
    public void The_founder_has_the_only_recovery_file_until_a_copy_is_confirmed()
    {
        Set("ca-key-on-n1", "certificate");
        Assert.That(_fleet.Nodes.Keys.Single(name => RecoveryFileFindings.IsOnlyOn(_fleet, name)), Is.EqualTo("n1"));

        Set("recovery-saved", "yes");
        Assert.That(RecoveryFileFindings.IsOnlyOn(_fleet, "n1"), Is.False);
    }

    [Test]
    public void The_record_of_a_saved_recovery_file_is_no_credential()
    {
        Set("recovery-saved", "yes");
        Send(KeyLog.Seize("n3"));

        Assert.That(Status, Does.Contain("n3").And.Not.Contain("recovery-saved"));
    }

    [Test]
    public void A_secret_is_named_whenever_it_has_a_value_that_the_voter_held()
    {
        Set("cloudflare", "earlier");
        Set("cloudflare", "current");
        Send(KeyLog.Seize("n3"));

        foreach (string value in (string[])["current", "new", "current", "earlier", "newer", "new"])
        {
            Set("cloudflare", value);
            Assert.That(Status.Contains("n3 had access to cloudflare", StringComparison.Ordinal), Is.EqualTo(value[0] != 'n'), value);
        }

        Set("cloudflare", "");
        Set("renamed", "current");
        Assert.That(Status, Does.Contain("renamed"));
    }

    [Test]
    public void A_config_is_named_until_every_token_in_it_has_changed()
    {
        Set("alerts", """{ "telegram": { "token": "a" }, "ping": "b" }""");
        Send(KeyLog.Seize("n3"));

        Set("alerts", """{ "ping": "b", "afterSeconds": 5, "telegram": { "token": "c" } }""");
        Assert.That(Status, Does.Contain("alerts"));
        Set("alerts", """{ "telegram": { "token": "c" }, "ping": "d" }""");
        Assert.That(Status, Does.Not.Contain("alerts"));
    }

    [TestCase("n3", "cloudflare, domain-tls, the keys and passwords in the VPN config and the mesh's keys")]
    [TestCase("n4", "domain-tls and the keys and passwords in the VPN config")]
    public void Each_role_exposes_what_it_holds_until_that_is_replaced(string server, string expected)
    {
        Set("cloudflare", "token");
        Set("domain-tls", TestCertificates.Create("a.test"));
        SetConfig("secret");
        SwitchMesh(1);
        AddUser("anna");
        Send(KeyLog.Seize(server));
        Assert.That(Status, Does.Contain($"{server} had access to {expected}\n").And.Contain(Users));

        Set("cloudflare", "another");
        Set("domain-tls", TestCertificates.Create("a.test"));
        SetConfig("${file:password}");
        SwitchMesh(0);
        SwitchMesh(2);
        Renew(days: 0);
        Assert.That(Status, Is.Empty);
    }

    [Test]
    public void A_token_file_is_named_although_it_is_no_secret_of_the_fleet()
    {
        Send(KeyLog.Seize("n3"));

        Assert.That(Status, Does.Contain("cloudflare"));
    }

    [Test]
    public void A_user_is_exposed_until_no_leaked_credential_works()
    {
        FleetUser anna = AddUser("anna");
        Send(KeyLog.Seize("n4"));
        AddUser("later");
        SetUuid(Guid.NewGuid().ToString());
        Assert.That(ExposedUsers.Of(_fleet).Current.Select(user => user.Name), Is.EqualTo((string[])["anna"]), "the token is unchanged");

        Renew(days: 7);
        Assert.That(Status, Does.StartWith("The compromised UUIDs and URLs of 1 user are valid until").And.Not.Contain(Users));
        Assert.That(_fleet.Users.Find(anna.Token, _now)?.Token, Is.Not.Null.And.Not.EqualTo(anna.Token));

        _now += 7 * TimeSpan.MillisecondsPerDay;
        Assert.That((Status, _fleet.Users.Find(anna.Token, _now)), Is.EqualTo(("", (FleetUser?)null)));
        SetUuid(anna.Id);
        Assert.That(Status, Does.Contain(Users));
    }

    [Test]
    public void A_seizure_before_the_upgrade_is_finished_is_tracked_by_value_afterwards()
    {
        _fleet = Create(FleetBuilder.AgreeBefore(Command.KindOneofCase.RenewUsers));
        Set("cloudflare", "token");
        AddUser("anna");
        Send(KeyLog.Seize("n3"));
        Set("later", "value");
        string before = Status;
        FleetSnapshot snapshot = FleetSnapshotCodec.Encode(new FleetView(0, _fleet));
        Assert.That((snapshot.Leaks, snapshot.Secrets.Secrets.Any(secret => secret.HasValues)), Is.EqualTo(((LeaksRecord?)null, false)));

        Send(FleetBuilder.Agree());
        Set("cloudflare", "token");
        Assert.That(Status, Is.EqualTo(before).And.Contain("access to cloudflare\n").And.Contain(Users));
        Set("cloudflare", "another");
        Assert.That(Status, Does.Not.Contain("cloudflare"));
    }

    [TestCase(true)]
    [TestCase(false)]
    public void A_voter_that_a_restore_left_behind_can_be_declared_compromised_once(bool isUpgraded)
    {
        _fleet = isUpgraded ? _fleet : Create(FleetBuilder.AgreeBefore(Command.KindOneofCase.RenewUsers));
        Set("cloudflare", "token");
        AddUser("anna");
        _fleet = Restoration.Of(_fleet, voter: 9, ++_now);
        Assert.That(Status, Is.Empty);

        Send(KeyLog.Seize("n2"));

        Assert.That(Status, Does.Contain("n2 had access to cloudflare").And.Contain(Users));
        Assert.That(FleetCommands.Apply(_fleet, KeyLog.Seize("n2"), 0).Reply.Refusal, Is.EqualTo(RefusalKind.NotFound));
    }

    [Test]
    public void A_server_that_was_removed_exposes_nothing_that_came_after_it()
    {
        Set("domain-tls", TestCertificates.Create("a.test"));
        AddUser("anna");
        Send(new Command { RemoveNode = new RemoveNode { Name = "n4" } });
        Send(new Command { ForgetNode = new ForgetNode { Name = "n4" } });
        Set("domain-tls", TestCertificates.Create("a.test"));
        AddUser("later");

        Send(KeyLog.Seize("n4"));

        Assert.That(Status, Does.Contain(Users).And.Not.Contain("domain-tls"));
        Assert.That(ExposedUsers.Of(_fleet).Current.Single().Name, Is.EqualTo("anna"));
    }

    [Test]
    public void A_server_that_was_removed_exposes_a_key_that_outlived_the_renewal_of_another()
    {
        string standby = TestCertificates.Create("b.test");
        Set("domain-tls", TestCertificates.Create("a.test") + standby);
        Send(new Command { RemoveNode = new RemoveNode { Name = "n4" } });
        Send(new Command { ForgetNode = new ForgetNode { Name = "n4" } });
        Set("domain-tls", TestCertificates.Create("a.test") + standby);

        Send(KeyLog.Seize("n4"));
        Assert.That(Status, Does.Contain("domain-tls"));

        Set("domain-tls", TestCertificates.Create("a.test") + standby);
        Assert.That(Status, Does.Contain("domain-tls"));

        Set("domain-tls", TestCertificates.Create("a.test") + TestCertificates.Create("b.test"));
        Assert.That(Status, Does.Not.Contain("domain-tls"));
    }

    [Test]
    public void A_certificate_that_the_fleet_renews_needs_the_operator_only_when_that_is_overdue()
    {
        Set("acme", """{"authority":"https://ca.test","email":"x@ca.test","key":"a"}""");
        Set("domain-tls", TestCertificates.Create("a.test"));
        Send(KeyLog.Seize("n4"));
        Assert.That(Status, Does.Contain("the keys of the TLS certificates").And.Not.Contain("domain-tls").And.Not.Contain("overdue"));

        _now += TimeSpan.MillisecondsPerHour;
        Assert.That(Status, Does.Contain("the keys of the TLS certificates (overdue)"));

        Set("domain-tls", TestCertificates.Create("a.test"));
        Assert.That(Status, Does.Not.Contain("certificates"));
    }

    [Test]
    public void A_new_server_with_the_name_of_a_compromised_one_is_not_taken_for_it()
    {
        Set("domain-tls", TestCertificates.Create("a.test"));
        Send(KeyLog.Seize("n4"));
        Assert.That(Status, Does.Contain("The compromised server n4 had access to domain-tls"));
        Send(new Command { ForgetNode = new ForgetNode { Name = "n4" } });
        Assert.That(Leaks.FormerServers(_fleet), Is.EqualTo(["n4"]));
        SwitchMesh(1);

        FleetNode successor = _fleet.Nodes["n3"] with { Name = "n4", RaftId = 9, RegisteredUnixMs = ++_now };
        _fleet = _fleet with { Nodes = _fleet.Nodes.Add("n4", successor) };

        Assert.That(Status, Does.Contain("A compromised earlier server named n4 had access to domain-tls"));
        Command report = Mesh.MeshFleet.Report(9);
        (report.Proposer, report.Term, report.TimeUnixMs) = (9, 1, ++_now);
        Assert.That(FleetCommands.Apply(_fleet, report, committedTerm: 1).Reply.Reason, Is.Empty);
    }

    [Test]
    public void The_recovery_file_is_named_only_for_the_server_that_has_it()
    {
        Set("ca-key-on-n1", "certificate");
        Send(KeyLog.Seize("n2"));
        Assert.That(Status, Does.Not.Contain("recovery file").And.Not.Contain("ca-key"));

        Send(KeyLog.Seize("n1"));
        Assert.That(Status, Does.Contain("n1 had access to the keys in the recovery file"));

        Set("ca-key-on-n1", "");
        Assert.That(Status, Does.Not.Contain("recovery file"));
    }

    [Test]
    public void A_seized_exit_node_is_sent_no_renewed_credentials()
    {
        var log = new FakeLog();
        AddUser("anna");
        var feed = new ExtractFeed("n4", new FakeRaft(log), new KeyLog(log));
        Assert.That(feed.Next(new FleetView(1, _fleet))!.Extract.Users.Users, Has.Count.EqualTo(1));

        Send(KeyLog.Seize("n4"));
        Renew(days: 0);

        Assert.That(feed.Next(new FleetView(2, _fleet))!.Users.Saved, Is.Empty);
    }

    [TestCase(0, true)]
    [TestCase(3_600_000, false)]
    public void An_exit_node_is_named_if_it_has_been_silent_since_a_voter_was_locked_out(long laterMs, bool isNamed)
    {
        Send(KeyLog.Seize("n3"));
        _now += laterMs;
        Send(FleetBuilder.Judge(4, NodeHealth.Healthy, ControlState.Unreachable));
        Assert.That(Status.Contains("n4 may still obey", StringComparison.Ordinal), Is.EqualTo(isNamed));

        Send(FleetBuilder.Judge(4, NodeHealth.Healthy, ControlState.Reachable));
        Assert.That(Status, Does.Not.Contain("n4"));
    }

    private static FleetData Create(Command agreement)
    {
        FakeLog log = RolloutLog.Create(4, agreement);
        log.Require(new Command { SetVoters = new SetVoters { RaftIds = { 1, 2, 3 } } });
        return log.State.View.Fleet;
    }

    // Through a snapshot, which must keep everything.
    private void Send(Command command)
    {
        (command.Proposer, command.Term, command.TimeUnixMs) = (1, 1, ++_now);
        Transition done = FleetCommands.Apply(_fleet, command, committedTerm: 1);
        Assert.That(done.Reply.Reason, Is.Empty);
        byte[] snapshot = FleetSnapshotCodec.Encode(new FleetView(0, done.Fleet)).ToByteArray();
        _fleet = FleetSnapshotCodec.Decode(FleetSnapshot.Parser.ParseFrom(snapshot)).Fleet;
    }

    private void Set(string name, string text)
    {
        string? old = _fleet.Secrets.Secrets.GetValueOrDefault(RevisionSecrets.Latest(_fleet, name))?.Sealed.ToStringUtf8();
        var values = new SecretValues
        {
            Name = name,
            Current = SecretFingerprints.Of(name, text),
            Replaced = SecretFingerprints.Of(name, old),
        };
        Send(
            new Command
            {
                SetSecret = new SetSecret { Name = name, Sealed = ByteString.CopyFromUtf8(text) },
                SecretValues = values,
            }
        );
    }

    private void SetConfig(string password)
    {
        string text = $$"""{ "outbounds": [{ "password": "{{password}}" }], "inbounds": [{ "id": "${user}", "decryption": "none" }] }""";
        Send(
            new Command
            {
                SetVpnConfiguration = new SetVpnConfiguration { Document = text, Replaces = _fleet.LatestDocument.Version },
            }
        );
    }

    private void SwitchMesh(byte key) =>
        Send(
            new Command
            {
                ChangeMesh = new ChangeMesh { IsOn = key != 0, Secret = ByteString.CopyFrom([.. Enumerable.Repeat(key, 32)]) },
            }
        );

    private FleetUser AddUser(string name)
    {
        var user = new UserRecord
        {
            Name = name,
            Id = Guid.NewGuid().ToString(),
            Token = Guid.NewGuid().ToString(),
        };
        Send(new Command { SaveUsers = new SaveUsers { Users = { user } } });
        return _fleet.Users.Users[name];
    }

    private void SetUuid(string id) =>
        Send(
            new Command
            {
                ChangeUsers = new ChangeUsers
                {
                    Patch = new PatchUser { Name = "anna" },
                    Id = id,
                },
            }
        );

    private void Renew(uint days)
    {
        UserSelection all = UserSelections.Of(_fleet.Users.Users.Values);
        Send(
            new Command
            {
                RenewUsers = new RenewUsers
                {
                    Selection = all,
                    Seed = ByteString.CopyFrom(new byte[32]),
                    GraceDays = days,
                },
            }
        );
    }
}
