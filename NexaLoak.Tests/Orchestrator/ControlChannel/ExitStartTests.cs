using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features.ControlChannel.Exit;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;
using Raft.Core.Node;

namespace NexaLoak.Tests.Orchestrator.ControlChannel;

/// <summary>What an exit node knows before its first session, and while it can't write to its disk.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class ExitStartTests : IDisposable
{
    private readonly TempDirectory _directory = new();
    private readonly AuxiliaryFiles _files = new(NullLogger<AuxiliaryFiles>.Instance);
    private readonly FleetState _state = new();
    private readonly VoterList _voters;
    private readonly RemoteCluster _cluster;

    public ExitStartTests()
    {
        _voters = new VoterList(_directory.Path, [], _files);
        _cluster = new RemoteCluster(7, _state, _voters, TimeProvider.System);
    }

    private string Id => _state.View.Fleet.Users.Users["1"].Id;

    public void Dispose() => _directory.Dispose();

    [Test]
    public async Task A_bootstrapped_node_serves_but_takes_no_voters_and_a_session_replaces_its_state()
    {
        Assert.That(_cluster.TryBootstrap(News("stale")), Is.True);

        await _cluster.ReadBarrierAsync(ReadConsistency.Linearizable);
        Assert.That((Id, _cluster.Pem, _cluster.Status.IsReady), Is.EqualTo(("stale", "tls", false)));
        Assert.That(_voters.Current, Is.Empty);

        Take(News("current"));
        Assert.That((Id, _cluster.IsBootstrapped, _cluster.Status.IsReady), Is.EqualTo(("current", false, true)));
        Assert.That((_cluster.TryBootstrap(News("stale")), Id), Is.EqualTo((false, "current")));
    }

    [Test]
    public void A_restarted_node_knows_its_users_and_takes_no_older_ones()
    {
        new SavedUsers(_directory.Path, _files).Write(Users("saved"));

        _cluster.Resume(new SavedUsers(_directory.Path, _files).Read()!);

        Assert.That((_cluster.TryBootstrap(News("stale")), Id, _cluster.Status.IsReady), Is.EqualTo((false, "saved", false)));
    }

    [Test]
    public void A_list_of_users_that_is_corrupt_or_could_not_be_updated_is_not_used()
    {
        var saved = new SavedUsers(_directory.Path, _files);
        File.WriteAllBytes(Path.Combine(_directory.Path, "users"), new byte[64]);
        Assert.That(saved.Read(), Is.Null);

        saved.Write(Users("old"));
        Directory.CreateDirectory(Path.Combine(_directory.Path, "users.new"));
        Assert.That(() => saved.Write(Users("new")), Throws.InstanceOf<SystemException>());
        Assert.That(saved.Read(), Is.Null);
    }

    [Test]
    public void A_disk_that_takes_no_list_of_voters_holds_up_no_change_of_users()
    {
        DirectoryInfo obstacle = Directory.CreateDirectory(Path.Combine(_directory.Path, "voters.json.new"));

        Take(News("current"));
        _voters.Set([new KnownVoter("n1", 1, new IPEndPoint(IPAddress.Loopback, 7401))]);

        Assert.That((Id, _voters.Current.Length), Is.EqualTo(("current", 1)));
        Assert.That(_voters.Save, Throws.InstanceOf<SystemException>());
        obstacle.Delete();
        _voters.Save();
        Assert.That(VoterList.ReadSaved(_directory.Path), Is.EqualTo(_voters.Current));
    }

    [Test]
    public void Changes_to_many_saved_users_are_appended_and_read_back()
    {
        FleetUsers before = FleetUsers.None.Set(
            Enumerable
                .Range(1, 21_000)
                .Select(number => new FleetUser
                {
                    Name = $"{number}",
                    Number = (ulong)number,
                    Id = $"id{number}",
                })
        );
        FleetUsers after = before.Remove("7").Set(before.ByNumber[8] with { IsOff = true });
        var saved = new SavedUsers(_directory.Path, _files);
        saved.Write(before);
        byte[] first = File.ReadAllBytes(Path.Combine(_directory.Path, "users"));

        saved.Write(after);

        Assert.That(File.ReadAllBytes(Path.Combine(_directory.Path, "users")).AsSpan().StartsWith(first), Is.True);
        Assert.That(saved.Read()!.ChangesSince(after), Is.Empty);
    }

    private static FleetUsers Users(string id) =>
        FleetUsers.None with
        {
            Users = FleetUsers.None.Users.Add(
                "1",
                new FleetUser
                {
                    Name = "1",
                    Number = 1,
                    Id = id,
                }
            ),
        };

    private static SessionNews News(string id) =>
        new()
        {
            Extract = FleetSnapshotCodec.Encode(new FleetView(0, FleetData.Empty with { Users = Users(id) })),
            DomainTls = "tls",
            Voters =
            {
                new VoterPlace
                {
                    Name = "n1",
                    RaftId = 1,
                    FleetAddress = "127.0.0.1:7401",
                },
            },
        };

    private void Take(SessionNews news)
    {
        var session = new VoterSession(_cluster, new RecentLog(TimeProvider.System), TimeProvider.System);
        Assert.That(_cluster.TryChoose(session), Is.True);
        _cluster.Take(session, news);
    }
}
