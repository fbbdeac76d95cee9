using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Membership;

/// <summary>An operator edits <c>vpn.port</c> in a server's file, and restarts the node.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Parallelizable(ParallelScope.All)]
internal sealed class PortChangeTests
{
    private const string FollowsPort = """{ "inbounds": [{ "port": "${port}" }] }""";

    private readonly FakeLog _log = new();

    public PortChangeTests() => _log.AddHealthyNodes(3);

    [Test]
    public void The_port_that_users_hold_is_reported_until_it_is_restored()
    {
        _log.Send(FleetBuilder.Agree());
        Restart(2, 8443);
        Restart(3, 8443);
        Restart(3, 9443);
        Verdict finding = Findings(FollowsPort).Single();
        Assert.That((finding.Level, finding.Headline), Is.EqualTo((VerdictLevel.NeedsYou, "The VPN of n2 and n3 has left port 443")));
        Assert.That(Findings(FollowsPort, hoursLater: 25), Is.Empty);
        Assert.That(Findings("""{ "inbounds": [{ "port": 443 }] }"""), Is.Empty);

        Restart(2, 443);
        Restart(3, 443);
        Assert.That(Findings(FollowsPort), Is.Empty);
    }

    [Test]
    public void Nothing_is_recorded_that_an_earlier_version_would_lose()
    {
        _log.Send(FleetBuilder.AgreeBefore(Command.KindOneofCase.ReportApplied));
        Restart(2, 8443);
        Assert.That(_log.State.View.Fleet.Nodes["n2"], Has.Property("ServicePort").EqualTo(8443).And.Property("FormerPort").Zero);
    }

    private void Restart(int node, uint port)
    {
        Command register = FleetBuilder.Register(node);
        register.RegisterNode.ServicePort = port;
        Assert.That(_log.Send(register, proposer: (ulong)node).Reason, Is.Empty);
    }

    private Verdict[] Findings(string template, int hoursLater = 0)
    {
        FleetData fleet = FleetSnapshotCodec.Decode(FleetSnapshotCodec.Encode(_log.State.View)).Fleet;
        var anna = new FleetUser
        {
            Name = "anna",
            Number = 1,
            Id = "id",
            Token = "token",
        };
        fleet = fleet with { Vpn = fleet.Vpn with { Text = template }, Users = FleetUsers.None.Set(anna) };
        return [.. PortFindings.Of(fleet, FleetBuilder.Time + (hoursLater * TimeSpan.MillisecondsPerHour))];
    }
}
