using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Provisioning;

/// <summary>Automatic deletions do not use up the fleet's voters.</summary>
[Parallelizable]
public sealed class ProvisionedVoterTests
{
    [Test]
    public async Task A_banned_voter_leaves_once_its_successor_has_a_vote_of_its_own()
    {
        await using var fleet = new RentingFleet();
        fleet.Start();
        Machine voter = await fleet.ProvisionAsync();
        LetAllVote();
        fleet.Ban(voter.Name);
        await fleet.UntilAsync(() => MachineMembers.Superseded(fleet.Fleet).Any(), "its successor serves");
        Assert.That(fleet.Fleet.Nodes[voter.Name].RemovalDueUnixMs, Is.Zero);

        LetAllVote();
        await fleet.UntilAsync(() => fleet.Fleet.Nodes[voter.Name].RemovalDueUnixMs != 0, "it leaves");

        void LetAllVote() =>
            fleet.Send(new Command { SetVoters = new SetVoters { RaftIds = { fleet.Fleet.Nodes.Values.Select(node => node.RaftId) } } });
    }

    [Test]
    public async Task A_banned_voter_stays_until_a_spare_can_take_its_vote()
    {
        await using var fleet = new RentingFleet();
        fleet.Start();
        Machine voter = await fleet.ProvisionAsync();
        fleet.Send(new Command { SetVoters = new SetVoters { RaftIds = { 1, 2, fleet.Fleet.Nodes[voter.Name].RaftId } } });

        fleet.Ban(voter.Name);
        await fleet.UntilAsync(() => MachineMembers.Superseded(fleet.Fleet).Any(), "its successor serves");
        await fleet.PassAsync(minutes: 2);
        Assert.That(fleet.Fleet.Nodes[voter.Name].RemovalDueUnixMs, Is.Zero);

        var admission = new AdmissionRecord
        {
            Node = fleet.Machines[^1].Name,
            Certificate = "c",
            Revocation = "r",
        };
        fleet.Send(new Command { AdmitNodes = new AdmitNodes { Admissions = { admission } } });
        await fleet.UntilAsync(() => fleet.Fleet.Nodes[voter.Name].RemovalDueUnixMs != 0, "it leaves");
    }
}
