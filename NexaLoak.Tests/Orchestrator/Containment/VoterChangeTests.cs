using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Simulation.Fleet;
using NexaLoak.Tests.Simulation.Leaks;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Containment;

[Slow]
internal sealed class VoterChangeTests
{
    [Test]
    public void A_public_spare_replaces_the_leader_which_stays_public()
    {
        using var fleet = new LeakFleet(seed: 1, users: 12, spares: 2);
        fleet.Enable();
        Server lost = LoseLeader(fleet);

        Assert.That(fleet.World.Log.Voters, Has.Count.EqualTo(3).And.No.Member(lost));
        Assert.That(Disclosure.IsPrivate(fleet.Fleet, lost.Member!), Is.False);
        Assert.That(ContainmentReview.Problems(fleet.Fleet), Is.Empty, "The spares leave enough private servers.");
    }

    [Test]
    public void An_admitted_server_gets_a_vote_only_if_no_user_holds_its_address()
    {
        using var fleet = new LeakFleet(seed: 1, users: 12);
        fleet.Enable();
        Admit(ContainmentReview.PrivateServers(fleet.Fleet).First().Name);
        Server lost = LoseLeader(fleet);
        Assert.That(fleet.World.Log.Voters, Does.Contain(lost));

        string successor = Spares.Candidates(fleet.Fleet).Single().Name;
        FleetContainment undecided = fleet.Fleet.Containment with { PublicServers = FleetContainment.None.PublicServers };
        Assert.That(
            PublicServerChoice.Apply(fleet.Fleet with { Containment = undecided }).Containment.PublicServers,
            Does.Contain(successor),
            "It would also be public if the operator had added it."
        );

        Admit(successor);
        fleet.Run(TimeSpan.FromMinutes(20));
        Assert.That(fleet.World.Log.Voters.Select(voter => voter.Name), Does.Contain(successor).And.No.Member(lost.Name));

        void Admit(string name)
        {
            var admission = new AdmissionRecord
            {
                Node = name,
                Certificate = "certificate",
                Revocation = $"revocation of {name}",
            };
            fleet.Leader.Request(new Command { AdmitNodes = new AdmitNodes { Admissions = { admission } } });
        }
    }

    private static Server LoseLeader(LeakFleet fleet)
    {
        fleet.Run(TimeSpan.FromMinutes(5));
        string[] given = [.. fleet.Fleet.Containment.Addresses.Keys];
        Server leader = fleet.World.Log.Leader!;
        leader.Stop(isFinal: false);
        fleet.World.Change();
        fleet.Run(TimeSpan.FromHours(1), afterStep: () =>
            Assert.That(fleet.World.Records.Select(record => record.Address).Intersect(given), Is.Empty)
        );
        return leader;
    }
}
