using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features.ControlChannel.Exit;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Traffic;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.ControlChannel;

/// <summary>An exit node knows no quotas, and asks the leader whether its traffic can wait.</summary>
[Parallelizable]
[Long]
public sealed class RemoteQuotasTests
{
    [Test]
    public async Task Traffic_waits_only_if_the_leader_says_that_it_is_far_from_the_quota()
    {
        await using GrowingFleet fleet = await GrowingFleet.StartAsync();
        await fleet.AddAsync(2);
        await fleet.CommandAsync(1, "users", "add", "anna", "--quota", "1MB");
        NodeConfiguration exit = NodeConfigurationReader.Read(fleet.FolderOf(2));
        MemberConfiguration voter = exit.Members.Single(member => member != exit.Self);
        var voters = new VoterList(
            fleet.Root,
            [new KnownVoter(voter.Name, 1, voter.Fleet!)],
            new AuxiliaryFiles(NullLogger<AuxiliaryFiles>.Instance)
        );
        using var connections = new VoterConnections(new ExitSite("n2", exit.Tls.Authority, exit.Tls.Key, exit.RevocationFile), voters);
        var raft = new FakeRaft(new FakeLog());
        raft.Alter(status => status with { Leader = raft.Id });
        var quotas = new RemoteQuotas(voters, connections, raft);

        await Eventually.HoldsAsync(async () => !await IsUrgentAsync(1_000), "the leader answers in time");
        Assert.That(await IsUrgentAsync(1 << 20), Is.True);

        await fleet.CrashAsync(1);
        await Eventually.HoldsAsync(() => IsUrgentAsync(1_000), "traffic is urgent without an answer");

        Task<bool> IsUrgentAsync(ulong bytes) =>
            quotas.IsUrgentAsync(CountingFleet.Part(bytes, CountingFleet.Start), CancellationToken.None);
    }
}
