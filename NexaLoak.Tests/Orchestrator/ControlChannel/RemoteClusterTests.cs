using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features.ControlChannel.Exit;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.ControlChannel;

/// <summary>What a server without a vote knows of the fleet.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class RemoteClusterTests
{
    /// <summary>Its server would hear nothing of the fleet any more.</summary>
    [Test]
    public void A_session_that_has_ended_never_counts_again()
    {
        using var folder = new TempDirectory();
        var voters = new VoterList(folder.Path, [], new AuxiliaryFiles(NullLogger<AuxiliaryFiles>.Instance));
        var cluster = new RemoteCluster(7, new FleetState(), voters, TimeProvider.System);
        var log = new RecentLog(TimeProvider.System);
        VoterSession ended = new(cluster, log, TimeProvider.System), next = new(cluster, log, TimeProvider.System);

        Assert.That((cluster.TryChoose(ended), cluster.TryChoose(next)), Is.EqualTo((true, false)));
        cluster.Leave(ended);

        Assert.That((cluster.TryChoose(ended), cluster.TryChoose(next)), Is.EqualTo((false, true)));
    }

    /// <summary>Whoever waits for the fleet looks for its users next, and lets all others in no more.</summary>
    [Test]
    public async Task It_is_ready_once_its_state_is_there_and_not_before()
    {
        using var folder = new TempDirectory();
        var state = new FleetState();
        var voters = new VoterList(folder.Path, [], new AuxiliaryFiles(NullLogger<AuxiliaryFiles>.Instance));
        var cluster = new RemoteCluster(7, state, voters, TimeProvider.System);
        var session = new VoterSession(cluster, new RecentLog(TimeProvider.System), TimeProvider.System);
        Assert.That(cluster.TryChoose(session), Is.True);
        FleetUsers users = FleetUsers.None with { Users = FleetUsers.None.Users.AddRange(Enumerable.Range(1, 5_000).Select(number => KeyValuePair.Create($"{number}", new FleetUser { Name = $"{number}", Number = (ulong)number, Id = "" }))) };
        var news = new SessionNews
        {
            Extract = FleetSnapshotCodec.Encode(new FleetView(0, FleetData.Empty with { Users = users })),
            Voters = { new VoterPlace { Name = "n1", RaftId = 1, FleetAddress = "127.0.0.1:7401" } },
        };

        var looking = Task.Run(() =>
        {
            SpinWait.SpinUntil(() => cluster.Status.IsReady);
            return state.View.Fleet.Users.Users.Count;
        });
        cluster.Take(session, news);

        Assert.That(await looking.WaitAsync(Eventually.Limit), Is.EqualTo(5_000));
    }
}
