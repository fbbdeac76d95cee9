using System.Security.Cryptography.X509Certificates;
using NexaLoak.Orchestrator.Features.ControlChannel;
using NexaLoak.Tests.Orchestrator.Api;
using NUnit.Framework;
using Raft.Core.Membership;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Tests.Orchestrator.Membership;

/// <summary>A fleet that was founded eleven years ago, with a CA for ten years and certificates for two.</summary>
[Platform("Linux")]
[Parallelizable(ParallelScope.All)]
internal sealed class ExpiredCertificateTests
{
    [Test]
    [Slow]
    public async Task Its_voters_elect_a_leader_and_accept_changes()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync(voters: 3, prepare: Backdate);

        ApiReply reply = await fleet.Connect(voter: 2).V2Async("POST", "users", """{ "name": "anna" }""");

        Assert.That(reply.Status, Is.LessThan(300), reply.ToString());
    }

    [Test]
    public void An_exit_node_trusts_a_voter_until_it_is_revoked()
    {
        using ClusterCertificateAuthority authority = CreateOldAuthority("old");
        using ClusterCertificateAuthority other = CreateOldAuthority("old");
        using NodeCertificate voter = authority.IssueNode(new NodeId(1));
        using NodeCertificate stranger = other.IssueNode(new NodeId(1));
        var trusted = new LinkAuthority([authority.Certificate]);

        Assert.That(trusted.IsMember(voter.Certificate, revocations: ""));
        Assert.That(trusted.IsMember(voter.Certificate, authority.Revoke(voter.Certificate)), Is.False);
        Assert.That(trusted.IsMember(stranger.Certificate, revocations: ""), Is.False);
    }

    [Test]
    public void The_certificate_of_an_operators_command_still_expires()
    {
        using var authority = ClusterCertificateAuthority.Create("new");
        using X509Certificate2 current = LinkAuthority.IssueOperator(authority, TimeSpan.FromMinutes(10));
        using X509Certificate2 expired = LinkAuthority.IssueOperator(authority, TimeSpan.Zero);
        var trusted = new LinkAuthority([authority.Certificate]);

        Assert.That(trusted.IsOperator(current));
        Assert.That(() => trusted.IsOperator(expired), Is.False.After(30_000, 100));
    }

    private static ClusterCertificateAuthority CreateOldAuthority(string cluster) =>
        ClusterCertificateAuthority.Create(cluster, time: new FixedTime(DateTimeOffset.UtcNow.AddYears(-11)));

    private static void Backdate(FleetFiles files)
    {
        using var current = ClusterCertificateAuthority.Load(Path.Combine(files.Fleet, "ca.crt"), Path.Combine(files.Fleet, "ca.key"));
        using ClusterCertificateAuthority old = CreateOldAuthority(current.ClusterId);
        foreach (ulong id in (ulong[])[1, 2, 3])
        {
            string folder = Path.Combine(files.Fleet, $"n{id}");
            using NodeCertificate issued = old.IssueNode(new NodeId(id));
            File.WriteAllText(Path.Combine(folder, "ca.crt"), old.Certificate.ExportCertificatePem());
            File.Delete(Path.Combine(folder, "node.crt"));
            File.Delete(Path.Combine(folder, "node.key"));
            issued.Save(Path.Combine(folder, "node.crt"), Path.Combine(folder, "node.key"));
            File.WriteAllText(Path.Combine(folder, "node.revocation"), old.Revoke(issued.Certificate));
        }
    }
}
