using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Remote;
using NexaLoak.Tests.Orchestrator.Up;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Remote;

/// <summary>What a profile takes from a voter's status. Only the SSH config is read, and nobody is contacted.</summary>
[Slow]
[Parallelizable]
internal sealed class LearnedVotersTests
{
    private static readonly FleetServer Named = new("n1", new SshTarget("admin", "203.0.113.1", 2222) { HostKeys = "ssh-ed25519 AAAA" });

    [SetUp]
    public void RequireSsh() => Prerequisites.Program("ssh");

    [Test]
    public async Task The_other_voters_get_the_same_account_but_no_host_key_and_follow_the_fleet()
    {
        IReadOnlyList<FleetServer> three = await LearnedVoters.UpdateAsync([Named], Named, Status(1, 2, 3), default);
        Assert.That(
            three.Select(Describe),
            Is.EqualTo(["n1 admin@203.0.113.1:2222 ", "n2 admin@203.0.113.2:2222 n1", "n3 admin@203.0.113.3:2222 n1"])
        );
        Assert.That(three.Skip(1).Select(server => server.Target.HostKeys), Is.All.Null);

        IReadOnlyList<FleetServer> later = await LearnedVoters.UpdateAsync(three, three[1], Status(2, 4) with { Node = "n2" }, default);
        Assert.That(later.Select(Describe), Is.EqualTo([Describe(Named), Describe(three[1]), "n4 admin@203.0.113.4:2222 n1"]));

        var profile = new FleetProfile("vpn.example.com", later, null);
        Assert.That(profile.Without("n1").Servers, Is.Empty, "a seized server's word no longer counts");
        Assert.That(profile.Without(null).Servers, Is.EqualTo(later));
    }

    [Test]
    public async Task A_status_cannot_move_a_named_server_or_add_anything_but_a_voter_at_an_address()
    {
        NodeStatus status = Status(1, 2, 3, 4);
        ServerStatus[] listed = [.. status.Servers!];
        status = status with
        {
            Servers =
            [
                listed[0] with
                {
                    Address = "203.0.113.99",
                },
                listed[1] with
                {
                    Role = "exit",
                },
                listed[2] with
                {
                    Leaving = true,
                },
                listed[3] with
                {
                    Address = "n4.example.com",
                },
            ],
        };

        Assert.That(await LearnedVoters.UpdateAsync([Named], Named, status, default), Is.EqualTo([Named]));
    }

    private static NodeStatus Status(params int[] voters) => Samples.Fleet(voters).Status!;

    private static string Describe(FleetServer server) => $"{server.Name} {server.Target} {server.LearnedFrom}";
}
